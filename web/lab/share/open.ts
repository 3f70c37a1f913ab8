/** Opens what an address asks for: a shared run, a lesson, or a scenario of the gallery. */
import {
  decodeFragment,
  type LabLink,
  LinkError,
  NewerLinkError,
  OutdatedLinkError,
} from '../../../src/simulation/lab/index.ts';
import { SCENARIOS } from '../gallery/scenarios.ts';
import { t } from '../i18n/index.ts';
import { LESSON_IDS } from '../lessons/courses.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { loadShared, noticeOf } from './replay.ts';

/** `#gallery=` and `#lesson=` with a name; a scenario with its rule broken has `!` behind the name. */
const NAMED = /^(gallery|lesson)=([A-Za-z0-9]+)(!?)$/;

/** Returns false without anything to open; an error is shown on the page, and the run stays as it is. */
export async function openFragment(session: Session, hash: string): Promise<boolean> {
  const fragment = hash.startsWith('#') ? hash.slice(1) : hash;
  if (fragment === '') return false;
  storyOf(session).setLinked(true);
  const named = NAMED.exec(fragment);
  if (named !== null) return openNamed(session, named[1]!, named[2]!, named[3] === '!');
  try {
    await openRun(session, decodeFragment(fragment));
  } catch (error) {
    if (!(error instanceof LinkError)) throw error;
    storyOf(session).setNotice(refusalOf(error));
  }
  return true;
}

function refusalOf(error: LinkError): string {
  if (error instanceof OutdatedLinkError) return t('share.outdated');
  return t(error instanceof NewerLinkError ? 'share.newer' : 'share.damaged');
}

async function openRun(session: Session, link: LabLink): Promise<void> {
  const story = storyOf(session);
  story.leave();
  story.setLinked(true);
  if (link.kind === 'sim') {
    story.openLab();
    await session.loadSimulation(link);
    if (link.event !== undefined) session.seek(link.event);
    story.setNotice(noticeOf(link, session.run().hash));
  } else if (link.end === undefined) {
    await session.load(link.script);
    story.openLab();
    session.play();
    story.setNotice(noticeOf(link));
  } else {
    const shared = await loadShared(session, link.script, link.end);
    story.playShared(shared);
    story.setNotice(noticeOf(link, shared.end.hash));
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
    story.setNotice(t('share.unknown', { name }));
  }
  return true;
}
