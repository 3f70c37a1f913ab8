/** Opens what an address asks for: a shared run, a lesson, or a scenario of the gallery. */
import { decodeFragment, type LabLink, LinkError } from '../../../src/simulation/lab/index.js';
import { SCENARIOS } from '../gallery/scenarios.js';
import { t } from '../i18n/index.js';
import { LESSON_IDS } from '../lessons/courses.js';
import { storyOf } from '../lessons/story.js';
import type { Session } from '../session/session.js';

/** `#gallery=` and `#lesson=` with a name; a scenario with its rule broken has `!` behind the name. */
const NAMED = /^(gallery|lesson)=([A-Za-z0-9]+)(!?)$/;
/** A link that does not say from where it is played shows so much of its end, simulated. */
const SHOWN_MS = 2000;

/** Returns false without anything to open; an error is shown on the page, and the run stays as it is. */
export async function openFragment(session: Session, hash: string): Promise<boolean> {
  const fragment = hash.startsWith('#') ? hash.slice(1) : hash;
  if (fragment === '') return false;
  const story = storyOf(session);
  const named = NAMED.exec(fragment);
  if (named !== null) return openNamed(session, named[1]!, named[2]!, named[3] === '!');
  try {
    await openRun(session, decodeFragment(fragment));
  } catch (error) {
    if (!(error instanceof LinkError)) throw error;
    story.setNotice(t('share.damaged', { reason: error.message }));
  }
  return true;
}

async function openRun(session: Session, link: LabLink): Promise<void> {
  const story = storyOf(session);
  story.leave();
  if (link.kind === 'sim') {
    story.openLab();
    return session.loadSimulation(link);
  }
  const { script, end } = link;
  await session.load(script, end === undefined ? {} : { untilEvent: end.event });
  if (end === undefined) {
    story.openLab();
    return session.play();
  }
  const { event, hash, timeMs } = session.view();
  const fromEvent = end.fromEvent ?? session.run().eventAt(Math.max(0, timeMs - SHOWN_MS));
  story.playShared({ title: end.title ?? '', fromEvent, end });
  if (event !== end.event || hash !== end.hash) {
    story.setNotice(t('share.differs', { event, hash, expected: end.hash }));
  }
}

async function openNamed(session: Session, what: string, name: string, broken: boolean): Promise<boolean> {
  const story = storyOf(session);
  const scenario = SCENARIOS.find(({ id }) => id === name);
  if (what === 'gallery' && scenario !== undefined) {
    await story.openScenario(scenario, broken);
  } else if (what === 'lesson' && LESSON_IDS.includes(name)) {
    await story.startLesson(name);
  } else {
    story.setNotice(t('share.damaged', { reason: `${what}=${name}` }));
  }
  return true;
}
