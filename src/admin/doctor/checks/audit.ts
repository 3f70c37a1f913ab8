/** An audit log that only some members keep, or that loses lines. */
import { type Facts, type MemberFacts, nameOf, responding } from '../facts.ts';
import type { Finding } from '../finding.ts';

const keepsLog = ({ metrics }: MemberFacts): boolean => metrics?.sum('quoin_audit_lines_total') !== undefined;

export function checkAudit(facts: Facts): Finding[] {
  const known = responding(facts).filter(({ metrics }) => metrics !== undefined);
  const keeping = known.filter(keepsLog);
  const without = known.filter((member) => !keepsLog(member)).map(nameOf);
  const failing = keeping
    .filter(
      ({ metrics }) =>
        metrics!.sum('quoin_audit_failing') === 1 || metrics!.sum('quoin_audit_lines_dropped_total')! > 0,
    )
    .map(nameOf);
  const findings: Finding[] = [];
  if (keeping.length > 0 && without.length > 0) {
    findings.push({
      severity: 'warning',
      code: 'audit-log-partial',
      subjects: without,
      problem: `only ${keeping.length} of ${known.length} members keep an audit log`,
      reason:
        'A member records only the calls that it receives, so calls to the other members are not recorded.',
      remedy: 'Start every member with --audit-log. etcd members cannot keep one.',
      commands: [],
    });
  }
  if (failing.length > 0) {
    findings.push({
      severity: 'warning',
      code: 'audit-log-failing',
      subjects: failing,
      problem: 'the audit log cannot be written, or has lost lines since the member started',
      reason: 'The member keeps serving, and drops lines once its buffer is full.',
      remedy:
        "Free some disk space on its volume, and check that its directory exists, or that the program that reads it is running. The member's log shows any error.",
      commands: [],
    });
  }
  return findings;
}
