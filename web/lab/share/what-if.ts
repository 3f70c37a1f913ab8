/** The simulation that the console links to: `?what-if=SIZE,leader` or `?what-if=SIZE,follower`. */
import { labScript, SIZE_MAX, SIZE_MIN, type TimedAction } from '../../../src/lab/index.js';
import { t } from '../i18n/index.js';
import { storyOf } from '../lessons/story.js';
import type { Session } from '../session/session.js';

const SEED = 1;

/** Returns false if the address asks for no such simulation. */
export async function openWhatIf(session: Session, query: string | null): Promise<boolean> {
  const [, digit, role] = /^(\d),(leader|follower)$/.exec(query ?? '') ?? [];
  const size = Number(digit);
  if (!(size >= SIZE_MIN && size <= SIZE_MAX)) return false;
  const actions: TimedAction[] = [
    { atMs: 50, action: { kind: 'campaign', member: 1 } },
    { atMs: 400, action: { kind: 'crash', member: role === 'leader' ? 1 : 3, losesUnsynced: false } },
    { atMs: role === 'leader' ? 2600 : 500, action: { kind: 'put', via: 2, key: 'x', value: '1' } },
  ];
  const story = storyOf(session);
  await session.load({ ...labScript(SEED, size), actions });
  story.openLab();
  story.setNotice(t('share.what-if', { size }));
  session.play();
  return true;
}
