/** Loads data for a component, and cancels the request when its inputs change or the component goes. */
import {
  createContext,
  createEffect,
  createMemo,
  createSignal,
  onCleanup,
  untrack,
  useContext,
} from 'solid-js';
import { asCallError, type CallError, sleep } from './api.ts';
import { cluster, situation } from './live.ts';

const REFRESH_MS_MIN = 700;
/** etcd walks a whole range to count it, so a slow refresh is repeated less often. */
const REFRESH_REST_FACTOR = 10;

/** True inside a dialog. What the user is about to confirm must not be replaced when the cluster's state changes. */
export const IsPreview = createContext(false);

export interface Loaded<T> {
  readonly value: () => T | undefined;
  readonly failure: () => CallError | undefined;
  readonly reload: () => void;
}

/** `read` may call `show` with partial results. The last value stays visible during a reload with the same input. */
export function load<Input, T>(
  input: () => Input,
  read: (input: Input, signal: AbortSignal, show: (value: T) => void) => Promise<T>,
): Loaded<T> {
  const [value, setValue] = createSignal<T>();
  const [failure, setFailure] = createSignal<CallError>();
  const [attempt, setAttempt] = createSignal(0);
  const identity = createMemo(() => JSON.stringify(input()));
  const isPreview = useContext(IsPreview);
  let isComplete = false;
  const occasion = createMemo((before?: string) => {
    const present = situation();
    return isPreview && isComplete ? before : present;
  });
  createEffect(identity, () => {
    setValue(undefined);
    setFailure(undefined);
  });
  createEffect(
    () => [identity(), attempt(), occasion()],
    () => {
      isComplete = false;
      const stop = new AbortController();
      const show = (next: T): void => {
        if (stop.signal.aborted) return;
        setValue(() => next);
        setFailure(undefined);
      };
      untrack(() => read(input(), stop.signal, show)).then(
        (result) => {
          isComplete ||= !stop.signal.aborted;
          show(result);
        },
        (error) => stop.signal.aborted || setFailure(asCallError(error)),
      );
      return () => stop.abort();
    },
  );
  return { value, failure, reload: () => setAttempt((n) => n + 1) };
}

/** Loads again and again while the tab is visible, for data that changes without a new revision. */
export function loadEvery<Input, T>(
  ms: number,
  input: () => Input,
  read: (input: Input, signal: AbortSignal) => Promise<T>,
): Loaded<T> {
  const repeat = async (restMs: number, signal: AbortSignal): Promise<void> => {
    do await sleep(restMs);
    while (document.hidden && !signal.aborted);
    if (!signal.aborted) loaded.reload();
  };
  const loaded = load(input, (asked, signal) => {
    const began = performance.now();
    return read(asked, signal).finally(
      () => void repeat(Math.max(ms, REFRESH_REST_FACTOR * (performance.now() - began)), signal),
    );
  });
  return loaded;
}

/** Calls `refresh` whenever the cluster's revision has changed, but never twice at once and at most about once a second. */
export function onChanges(
  refresh: (signal: AbortSignal) => unknown,
  alsoWhen: () => unknown = () => '',
): void {
  const stop = new AbortController();
  onCleanup(() => stop.abort());
  const stamp = (): string => `${cluster().revision} ${alsoWhen()}`;
  const follow = async (): Promise<void> => {
    let seen = stamp();
    for (let restMs = 0; !stop.signal.aborted; await sleep(restMs || 100)) {
      restMs = 0;
      if (seen === stamp()) continue;
      const [began, next] = [performance.now(), stamp()];
      try {
        await refresh(stop.signal);
        seen = next;
      } catch {
        // What is shown stays, and the refresh is repeated. The page's banner tells if the cluster is the cause.
      }
      const costMs = cluster()?.usesRanges ? performance.now() - began : 0;
      restMs = Math.max(REFRESH_MS_MIN, REFRESH_REST_FACTOR * costMs);
    }
  };
  void untrack(follow);
}
