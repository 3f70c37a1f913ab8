/** Replays a shared run. Only its fingerprint proves that a replay is exact, because builds between releases share a version. */
import {
  type LabLink,
  type LabScript,
  QUOIN_VERSION,
  type RunEnd,
} from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import type { SharedRun } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';

/** A link without a starting point shows this much simulated time before its end. */
const SHOWN_MS = 2000;

/** Loads the run up to its end. If this code orders the events differently, their numbers mean nothing, and times decide. */
export async function loadShared(
  session: Session,
  script: LabScript,
  end: RunEnd,
): Promise<Omit<SharedRun, 'ended'>> {
  await session.load(script, { untilEvent: end.event });
  const isExact = session.view().hash === end.hash;
  if (!isExact) await session.load(byTime(script), { untilMs: end.timeMs });
  const { event, hash, timeMs } = session.view();
  const fromEvent =
    (isExact ? end.fromEvent : undefined) ??
    session.run().eventAt(end.fromMs ?? Math.max(0, timeMs - SHOWN_MS));
  return { title: end.title ?? '', fromEvent, end: isExact ? end : { event, hash, timeMs } };
}

function byTime(script: LabScript): LabScript {
  const actions = script.actions.map((timed) =>
    timed.atMs === undefined ? timed : { atMs: timed.atMs, action: timed.action },
  );
  return { ...script, actions };
}

/** `hash` is the fingerprint of the replay. The notice is empty only for an exact replay in the link's own release. */
export function noticeOf(link: LabLink, hash?: string): string {
  const expected = link.kind === 'sim' ? link.hash : link.end?.hash;
  const isExact = expected !== undefined && hash === expected;
  const releases = { made: link.release, running: QUOIN_VERSION };
  if (link.kind === 'sim' && !isExact) return t('share.seed-only', releases);
  if (link.release !== QUOIN_VERSION)
    return t(isExact ? 'share.other-release-same' : 'share.other-release', releases);
  if (isExact) return '';
  return expected === undefined ? t('share.unchecked') : t('share.other-build', releases);
}
