/** The picture of the cluster, which is polled while the tab is visible. */
import { createEffect, createSignal, createStore, onSettled, reconcile, untrack } from 'solid-js';
import type { Overview, Sample } from '../../../src/admin/console/protocol.ts';
import { asCallError, type CallError, call, isFromProxy, sleep, token } from './api.ts';

const POLL_MS = 500;
/** A healthy cluster with this many requests per second is asked less often, unless its state changes. */
const BUSY_REQUESTS_MIN = 200;
const BUSY_WAIT_MS = 1200;
/** A search takes its own share of the member, so everything else is refreshed even less often meanwhile. */
const SEARCH_WAIT_MS = 5000;
/** The server observes the cluster within a second, or two election timeouts. Without a response by then it is gone. */
const TIMEOUT_MS_MIN = 1500;
export const TIMELINE_MS = 15 * 60_000;

/** The overview outlives its session, because what is being removed from the page may still read it. */
const [store, setStore] = createStore<{ overview?: Overview; token?: string }>({});
export const [samples, setSamples] = createSignal<readonly Sample[]>([]);
/** When the last picture arrived, by this machine's clock, while the server does not respond. */
export const [goneSince, setGoneSince] = createSignal<number>();
/** Set while the server rejects the page's headers, or a proxy rejects its requests. */
export const [proxyFailure, setProxyFailure] = createSignal<CallError>();
const [isSearching, setSearching] = createSignal(false);
/** This machine's clock, once a second. */
export const [now, setNow] = createSignal(Date.now());
setInterval(() => setNow(Date.now()), 1000);

export const hasPicture = (): boolean => store.token === token();
export const cluster = (): Overview => store.overview!;

export const hasLeader = (): boolean => cluster().members.some(({ state }) => state === 'leader');
/** True if the console cannot tell whether the cluster serves. */
export const isBlind = (): boolean => ['unreachable', 'cut-off', 'refused'].includes(cluster().state);
/** A user who may not see the leader can still write. */
const mayHaveLeader = (): boolean => hasLeader() || cluster().rejection?.kind === 'permission';
export const mayWrite = (): boolean =>
  cluster().session.mayWrite && mayHaveLeader() && goneSince() === undefined;

const [rightsVersion, setRightsVersion] = createSignal(0);
export const noteNewRights = (): void => void setRightsVersion((n) => n + 1);

/** Changes whenever a read that has failed, or has been stale, is worth repeating. */
export function situation(): string {
  if (!hasPicture()) return '';
  const { state, staleFrom, session } = cluster();
  return [
    state,
    staleFrom?.name,
    goneSince() === undefined,
    session.isOverviewOnly,
    session.isRoot,
    rightsVersion(),
  ].join();
}

/** Tells the polling when a component's search is running. */
export function noteSearch(isRunning: () => boolean): void {
  createEffect(isRunning, (running) => {
    setSearching(running);
    return () => setSearching(false);
  });
}

export function followCluster(): void {
  const session = untrack(token);
  let isOn = true;
  let arrivedAt = Date.now();
  const poll = async (): Promise<void> => {
    const waitLimitMs = Math.max(TIMEOUT_MS_MIN, 1.5 * (store.overview?.electionMs ?? 0));
    const isBusy = (samples().at(-1)?.requestsPerSecond ?? 0) >= BUSY_REQUESTS_MIN;
    const isWell =
      goneSince() === undefined && ['healthy', 'attention'].includes(store.overview?.state ?? '');
    const waitMs = isBusy && isWell ? (isSearching() ? SEARCH_WAIT_MS : BUSY_WAIT_MS) : 0;
    const late = setTimeout(() => setGoneSince(arrivedAt), waitMs + waitLimitMs);
    try {
      const sinceMs = samples().at(-1)?.atMs ?? 0;
      const overview = await call('overview', { sinceMs, waitMs }, AbortSignal.timeout(10 * waitLimitMs));
      if (!isOn) return;
      const oldestMs = overview.nowMs - TIMELINE_MS;
      if (overview.samples.length > 0)
        setSamples([...samples(), ...overview.samples].filter(({ atMs }) => atMs >= oldestMs));
      setStore(reconcile({ overview: { ...overview, samples: [] }, token: session }));
      setGoneSince(undefined);
      setProxyFailure(undefined);
      arrivedAt = Date.now();
    } catch (error) {
      const failure = asCallError(error);
      setProxyFailure(isFromProxy(failure) ? failure : undefined);
      if (isOn) setGoneSince(arrivedAt);
    } finally {
      clearTimeout(late);
    }
  };
  const follow = async (): Promise<void> => {
    for (; isOn; await sleep(POLL_MS)) if (!document.hidden) await poll();
  };
  onSettled(() => {
    void follow();
    return () => {
      isOn = false;
      setStore((state) => void delete state.token);
      setGoneSince(undefined);
    };
  });
}
