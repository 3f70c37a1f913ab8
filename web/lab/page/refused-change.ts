/** Explains why a change of the members or the leader failed. */
import { MEMBERS_MAX, refusalKindOf } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';

const EXPLAINED = ['learners', 'machines', 'behind', 'voter', 'not-found', 'no-leader'] as const;

export function refusedChangeText(error: string): string {
  const kind = refusalKindOf(error);
  if (kind === 'timeout' || kind === 'down') return t('change.unknown');
  return t(`change.${EXPLAINED.find((each) => each === kind) ?? 'other'}`, { error, count: MEMBERS_MAX });
}
