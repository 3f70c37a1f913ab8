/** A call's wait for a connection. */
import type { Timer } from '../../../base/platform/index.ts';
import { deadlineExceeded, type EtcdError, hasReason, isTransient } from '../errors.ts';
import type { CallHost } from './call-host.ts';
import { type CallOptions, hasTimeLimit } from './call-options.ts';
import type { Link } from './link.ts';
import type { TimeLimit } from './ports.ts';
import { setPatientTimer } from './timers.ts';

/**
 * Calls `done` when `link` (or any link, if it is undefined) is connected or the client is closed, and with an error
 * when the call may not wait any longer, or when waiting is useless because every endpoint is misconfigured.
 */
export function waitForLink(
  host: CallHost,
  link: Link | undefined,
  options: CallOptions,
  leftMs: number,
  done: (error?: EtcdError) => void,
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
  const end = (error?: EtcdError): true => {
    cancel();
    done(error);
    return true;
  };
  const giveUp = (limit?: TimeLimit): true => end(host.gaveUpError(options, limit, link));
  const look = (): boolean => {
    if (host.isClosed || (link ?? links.pick())?.connection !== undefined) return end();
    if (host.isMisconfigured(link)) return giveUp();
    const isHopeful = host.waitsForFirstDial && candidates().some((each) => !each.hasFailed);
    return isOverdue && !isHopeful && giveUp('offline');
  };
  const deadline = Number.isFinite(leftMs)
    ? ports.clock.setTimer(Math.max(0, leftMs), () => giveUp('call'))
    : undefined;
  const offlineMs = host.offlineMsOf(options);
  if (offlineMs < leftMs) {
    offline = setPatientTimer(ports.clock, offlineMs, () => {
      isOverdue = true;
      look();
    });
  }
  links.wait(look);
  return { cancel };
}

/**
 * True if a call may wait longer for a connection than the requests that are made for it, such as the authentication. It
 * then has to do the waiting itself.
 */
export function waitsLonger(host: CallHost, options: CallOptions): boolean {
  return hasTimeLimit(options) && Math.min(options.timeoutMs!, host.offlineMsOf(options)) > host.timeoutMs;
}

/** True if such a request has failed for lack of a connection, and the call should wait for one. */
export function outlastsRequest(host: CallHost, options: CallOptions, error: unknown): boolean {
  const isOffline = isTransient(error) && !error.mayHaveBeenDone && !isConnected(host);
  return (isOffline || hasReason(error, 'UNREACHABLE')) && waitsLonger(host, options);
}

/** The error of a call whose deadline has passed while the client was authenticating. */
export function loginTimeout(host: CallHost, options: CallOptions): EtcdError {
  if (isConnected(host)) return deadlineExceeded();
  return deadlineExceeded(host.gaveUpError(options, 'call'));
}

function isConnected(host: CallHost): boolean {
  return host.links.all.some((link) => link.isConnected);
}
