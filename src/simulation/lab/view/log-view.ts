import type { Entry, RaftCore } from '../../../raft/index.ts';
import { LOG_ENTRIES_SHOWN } from '../limits.ts';
import type { EntryViews } from './entry-views.ts';
import type { EntryView } from './member-view.ts';

/** The newest entries of a member's log. Logs that end alike are alike (thesis 3.5), so only the end is compared. */
export class LogViewBuilder {
  readonly #entries: EntryViews;
  #firstShown = 0;
  #lastIndex = 0;
  #lastTerm = 0;
  #view: readonly EntryView[] = [];

  constructor(entries: EntryViews) {
    this.#entries = entries;
  }

  look({ log }: RaftCore): readonly EntryView[] {
    const lastIndex = log.lastIndex();
    const firstShown = Math.max(log.firstIndex(), lastIndex - LOG_ENTRIES_SHOWN + 1);
    const lastTerm = log.term(lastIndex) ?? 0;
    if (firstShown === this.#firstShown && lastIndex === this.#lastIndex && lastTerm === this.#lastTerm) {
      return this.#view;
    }
    this.#firstShown = firstShown;
    this.#lastIndex = lastIndex;
    this.#lastTerm = lastTerm;
    this.#view =
      lastIndex < firstShown
        ? []
        : log
            .slice(firstShown, lastIndex + 1, Number.POSITIVE_INFINITY)
            .map((entry) => this.#entries.view(entry));
    return this.#view;
  }

  /** The newest of the entries that a disk holds. */
  lookAtStored(entries: readonly Entry[]): readonly EntryView[] {
    this.#lastIndex = -1;
    return entries.slice(-LOG_ENTRIES_SHOWN).map((entry) => this.#entries.view(entry));
  }
}
