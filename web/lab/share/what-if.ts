/** The simulation that the console links to: `?what-if=SIZE,leader` or `?what-if=SIZE,follower`. */
import { SIZE_MAX, SIZE_MIN } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { whatIfScript } from './what-if-script.ts';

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
