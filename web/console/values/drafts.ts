/**
 * Edits that are not saved. They outlive the editor and the session. Only edits of values that are not masked go into the
 * tab's storage and so outlive a reload, because a browser may write that storage to disk.
 */
import { createEffect, createSignal, untrack } from 'solid-js';
import type { Entry } from '../../../src/admin/console/protocol.ts';
import { cluster } from '../shell/live.ts';

const NAME = `quoin-drafts ${location.pathname}`;

export interface Draft {
  readonly key: string;
  readonly text: string;
  /** The entry that the edit began with. Absent for a new key, of which there is one draft. */
  readonly base?: Entry | undefined;
  /** As it was typed for a new key. */
  readonly ttl?: string;
  /** True if the value is masked, or might be. */
  readonly isSecret: boolean;
}

type Owned = Draft & { readonly user: string };

const [all, setAll] = createSignal<readonly Owned[]>(JSON.parse(sessionStorage.getItem(NAME) ?? '[]'));
const user = (): string => cluster().session.user ?? '';

addEventListener('beforeunload', (event) => hasDrafts() && event.preventDefault());

export const hasDrafts = (): boolean => all().length > 0;

/** Another user who logs in to this tab does not see them. */
export const drafts = (): readonly Draft[] => all().filter((draft) => draft.user === user());

/** Without a key, this is the draft of a new key. */
export function draftOf(key?: string): Draft | undefined {
  return drafts().find((draft) => (draft.base && draft.key) === key);
}

export function keepDraft(draft: Draft): void {
  const old = draftOf(draft.base && draft.key);
  store([...all().filter((each) => each !== old), { ...draft, user: user() }]);
}

/**
 * Keeps what is typed into the dialog of a new key. The page cannot know whether that key will be masked. An earlier draft
 * stays until this dialog has a value. The returned function drops this dialog's draft.
 */
export function draftNewKey(typed: () => Pick<Draft, 'key' | 'text' | 'ttl'>): () => void {
  let isOwn = false;
  const drop = (): void => {
    if (isOwn) dropDraft();
  };
  createEffect(typed, (draft) => {
    isOwn ||= draft.text !== '';
    untrack(() => (draft.text === '' ? drop() : keepDraft({ ...draft, isSecret: true })));
  });
  return drop;
}

export function dropDraft(key?: string): void {
  const old = draftOf(key);
  store(all().filter((each) => each !== old));
}

export function dropAllDrafts(): void {
  store([]);
}

function store(owned: readonly Owned[]): void {
  setAll(owned);
  const stored = owned.filter(({ isSecret }) => !isSecret);
  sessionStorage.removeItem(NAME);
  try {
    if (stored.length > 0) sessionStorage.setItem(NAME, JSON.stringify(stored));
  } catch {
    // The storage is full. The drafts stay in memory, and the browser asks before it leaves the page.
  }
}
