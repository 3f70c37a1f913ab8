/** What the user's roles allow. Where that cannot be found out, everything is offered, and the cluster decides. */
import { createEffect, createSignal, onSettled } from 'solid-js';
import type { Scope } from '../../../src/admin/console/protocol.ts';
import {
  clipSpans,
  EMPTY_BYTES,
  encodeLossless,
  equalBytes,
  type KeySpan,
  spanOfPrefix,
  spanOfRange,
} from '../../../src/base/stdx/index.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { call } from './api.ts';
import { cluster, hasPicture, noteNewRights } from './live.ts';
import { loadEvery } from './load.ts';

const RIGHTS_MS = 5000;
/** Nothing is offered until the server has responded. */
const NOT_LOADED: readonly KeySpan[] = [];
export const ALL_KEYS: Scope = { key: '', isPrefix: true };

/** Undefined if nothing is known to be forbidden. */
const [changeable, setChangeable] = createSignal<readonly KeySpan[] | undefined>(NOT_LOADED);
const isLimited = (): boolean => hasPicture() && !cluster().session.isRoot;
const limits = () => (isLimited() ? changeable() : undefined);

export const areRightsLoaded = (): boolean => limits() !== NOT_LOADED;

/** Keeps the rights current, so that an open page follows a role that is granted or revoked. */
export function followRights(): void {
  const rights = loadEvery(RIGHTS_MS, isLimited, async (isAsked, signal) =>
    isAsked ? call('rights', {}, signal) : undefined,
  );
  let known: string | undefined;
  createEffect(
    () => rights.value() ?? (rights.failure() && {}),
    (found) => {
      if (found === undefined || JSON.stringify(found) === known) return;
      if (known !== undefined) noteNewRights();
      known = JSON.stringify(found);
      setChangeable(
        found.changeable?.map(({ start, end }) => ({
          start: encodeLossless(start),
          end: end === undefined ? undefined : encodeLossless(end),
        })),
      );
    },
  );
  onSettled(() => () => void setChangeable(NOT_LOADED));
}

function spanOf({ key, isPrefix }: Scope): KeySpan {
  return isPrefix ? spanOfPrefix(encodeLossless(key)) : spanOfRange(encodeLossless(key), EMPTY_BYTES);
}

export function mayChangeSome(scope: Scope): boolean {
  return limits() === undefined || clipSpans(limits()!, spanOf(scope)).length > 0;
}

export function mayChange(scope: Scope): boolean {
  if (limits() === undefined) return true;
  const span = spanOf(scope);
  const [part] = clipSpans(limits()!, span);
  return (
    part !== undefined &&
    equalBytes(part.start, span.start) &&
    equalBytes(part.end ?? EMPTY_BYTES, span.end ?? EMPTY_BYTES)
  );
}

/** Names the first of the keys that the user may not change, if there is one. */
export function lackingRight(keys: readonly string[]): string | undefined {
  const lacking = areRightsLoaded() && limits() && keys.find((key) => !mayChange({ key, isPrefix: false }));
  return lacking ? t('failure.denied', { right: t('right.read-write', { key: safe(lacking) }) }) : undefined;
}
