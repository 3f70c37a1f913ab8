/** Certificates that have expired, or will soon. */
import { type CertificateFacts, type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

const DAY_MS = 86_400_000;
const LEFT_MS_MIN = 30 * DAY_MS;
/** Certificates that last for hours are renewed by machines, in the last part of their time. */
const LEFT_PART_MIN = 0.25;

export function checkCertificates({ nowMs, endpoints, members, ownCertificates }: Facts): Finding[] {
  const shown = [...endpoints, ...members.flatMap((member) => member.endpoints)];
  const all = [
    ...shown.map(({ certificate }) => certificate),
    ...ownCertificates,
    ...members.flatMap(reportedBy),
  ];
  const bySource = new Map(all.flatMap((each) => (each === undefined ? [] : [[each.source, each]])));
  return [...bySource.values()].flatMap((certificate) => {
    const leftMs = certificate.untilMs - nowMs;
    if (leftMs <= 0) return [expired(certificate)];
    const lifetimeMs = certificate.untilMs - certificate.fromMs;
    return leftMs < Math.min(LEFT_MS_MIN, lifetimeMs * LEFT_PART_MIN) ? [ending(certificate, leftMs)] : [];
  });
}

/** The certificates that a member has in its files, without the one that an endpoint has shown already. */
function reportedBy(member: MemberFacts): CertificateFacts[] {
  const { metrics, endpoints } = member;
  const isShown = (seconds: number): boolean =>
    endpoints.some(({ certificate }) => certificate?.untilMs === seconds * 1000);
  return (metrics?.samples('quoin_certificate_expiry_timestamp_seconds') ?? [])
    .filter(({ labels, value }) => labels['flag'] !== 'cert-file' || !isShown(value))
    .map(({ labels, value }) => ({
      source: `${nameOf(member)} (--${labels['flag']})`,
      fromMs: (metrics?.sum('quoin_certificate_start_timestamp_seconds', labels) ?? 0) * 1000,
      untilMs: value * 1000,
    }));
}

const REMEDY =
  'Write a new certificate and its key to the same files. Quoin and etcd read them at the next connection, without a restart.';

function expired({ source, untilMs }: CertificateFacts): Finding {
  return {
    severity: 'error',
    code: 'certificate-expired',
    subjects: [source],
    problem: `the certificate expired on ${dayOf(untilMs)}`,
    reason: 'Clients and members that verify the certificate cannot connect.',
    remedy: REMEDY,
    commands: [],
  };
}

function ending({ source, untilMs }: CertificateFacts, leftMs: number): Finding {
  const left =
    leftMs >= 2 * DAY_MS ? `${Math.floor(leftMs / DAY_MS)} days` : `${Math.floor(leftMs / 3_600_000)} hours`;
  return {
    severity: 'warning',
    code: 'certificate-ends-soon',
    subjects: [source],
    problem: `the certificate expires in ${left}, on ${dayOf(untilMs)}`,
    reason: 'After that, clients and members that verify it cannot connect.',
    remedy: REMEDY,
    commands: [],
  };
}

function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 16).replace('T', ' ').concat(' UTC');
}
