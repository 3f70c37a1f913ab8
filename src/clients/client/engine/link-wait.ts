/** A call's wait for a connection. */
import type { Timer } from '../../../base/platform/index.js';
import type { CallHost } from './call-host.js';
import type { Link } from './link.js';
import { setPatientTimer } from './timers.js';

/**
 * Calls `done(true)` when `link` (or any link, if it is undefined) is connected or the client is closed, and `done(false)`
 * when the call may not wait any longer, or when waiting is useless because every endpoint is misconfigured.
 */
export function waitForLink(
  host: CallHost,
  link: Link | undefined,
  leftMs: number,
  done: (mayContinue: boolean) => void,
): Timer {
  const { links, ports } = host;
  const candidates = (): readonly Link[] => (link === undefined ? links.all : [link]);
  let offline: Timer | undefined;
  let isOverdue = false;
  const cancel = (): void => {
    links.stopWaiting(look);
    deadline?.cancel();
    offline?.cancel();
  };
  const end = (mayContinue: boolean): true => {
    cancel();
    done(mayContinue);
    return true;
  };
  const look = (): boolean => {
    if (host.isClosed || (link ?? links.pick())?.connection !== undefined) return end(true);
    const all = candidates();
    if (all.length > 0 && all.every((each) => each.isMisconfigured)) return end(false);
    const isHopeful = host.waitsForFirstDial && all.some((each) => !each.hasFailed);
    return isOverdue && !isHopeful && end(false);
  };
  const deadline = Number.isFinite(leftMs)
    ? ports.clock.setTimer(Math.max(0, leftMs), () => end(false))
    : undefined;
  if (host.offlineMs < leftMs) {
    offline = setPatientTimer(ports.clock, host.offlineMs, () => {
      isOverdue = true;
      look();
    });
  }
  links.wait(look);
  return { cancel };
}
