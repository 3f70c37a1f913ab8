/** Explains why a change of the members or the leader failed. */
import { MEMBERS_MAX } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';

const REASONS = [
  [/too many learner/, 'learners'],
  [/too many machines/, 'machines'],
  [/in sync with leader/, 'behind'],
  [/only promote a learner/, 'voter'],
  [/member not found/, 'not-found'],
  [/no leader/, 'no-leader'],
  [/timed out|deadline exceeded|leader changed|server stopped/, 'unknown'],
] as const;

export function refusedChangeText(error: string): string {
  const reason = REASONS.find(([pattern]) => pattern.test(error))?.[1] ?? 'other';
  return t(`change.${reason}`, { error, count: MEMBERS_MAX });
}
