/** A rotation of the cluster's secret that has begun, but is not finished. */
import { voicesOf } from '../conditions.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';

export function checkRotation(facts: Facts): Finding[] {
  const voices = voicesOf(facts);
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
