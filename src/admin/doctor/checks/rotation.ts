/** A rotation of the cluster's secret that is not finished, and a cluster file that would undo one. */
import { type Voice, voicesOf } from '../conditions.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';

export function checkRotation(facts: Facts): Finding[] {
  const voices = voicesOf(facts);
  const contradicted = voices.filter(({ condition }) => condition.rotation === 'contradicted');
  if (contradicted.length === 0) return unfinished(voices);
  return contradicted.map(({ label }) => ({
    severity: 'error',
    code: 'cluster-file-differs',
    subjects: [label],
    problem: 'has a cluster file with other secrets than those that it uses',
    reason: 'Its next start takes those secrets. That cuts it off, or brings back a secret that was dropped.',
    remedy:
      'Put the present cluster file back, also where it is deployed from. Do not restart the member before that.',
    commands: [],
  }));
}

function unfinished(voices: readonly Voice[]): Finding[] {
  const steps = voices.map(({ condition }) => condition.rotation);
  if (steps.every((step) => step === '')) return [];
  // A member that reports no step has either not begun, or has dropped the old secret.
  const isEarly = steps.includes('trust');
  const next = isEarly ? (steps.includes('') ? 'trust' : 'present') : 'drop';
  const before = { trust: '', present: 'trust', drop: 'present' }[next];
  const behind = voices.filter(({ condition }) => condition.rotation === before);
  const where = behind.length === 0 ? 'any host' : behind.map(({ label }) => label).join(', ');
  return [
    {
      severity: 'warning',
      code: 'rotation-unfinished',
      subjects: [],
      problem: 'the rotation of the secret is unfinished',
      reason: 'The old secret still opens the cluster.',
      remedy: `Run "quoin rotate ${next}" on ${where}.`,
      commands: [],
    },
  ];
}
