/** The simulation that the console links to: `?what-if=SIZE,leader` or `?what-if=SIZE,follower`. */
import { SIZE_MAX, SIZE_MIN } from '../../../src/simulation/lab/index.js';
import { t } from '../i18n/index.js';
import { storyOf } from '../lessons/story.js';
import type { Session } from '../session/session.js';
import { whatIfScript } from './what-if-script.js';

/** Returns false if the address asks for no such simulation. */
export async function openWhatIf(session: Session, query: string | null): Promise<boolean> {
  const [, digit, role] = /^(\d),(leader|follower)$/.exec(query ?? '') ?? [];
  const size = Number(digit);
  if (!(size >= SIZE_MIN && size <= SIZE_MAX)) return false;
  const { script, startMs } = await whatIfScript(size, role === 'leader' ? 'leader' : 'follower');
  const story = storyOf(session);
  await session.load(script, { untilMs: startMs });
  story.setLinked(true);
  story.openLab();
  story.setNotice(t('share.what-if', { size }));
  session.play();
  return true;
}
