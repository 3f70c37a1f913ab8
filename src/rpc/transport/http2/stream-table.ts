/** The open streams of a connection by id. The one opened last is kept apart: most reads are answered before the next. */
import { RecentMap } from '../../../base/stdx/index.ts';
import type { Http2Stream } from './stream.ts';

/** Ids of the streams that one side opens are two apart. */
const placeOf = (id: number): number => id >>> 1;

export class StreamTable<S extends Http2Stream> {
  /** The sum of the streams' `ownBytes`. */
  ownBytes = 0;
  #openEndedCount = 0;
  readonly #streams = new RecentMap<S>();
  #newest: S | undefined;

  get count(): number {
    return this.#streams.size + (this.#newest === undefined ? 0 : 1);
  }

  add(stream: S): void {
    this.ownBytes += stream.ownBytes;
    if (this.#newest !== undefined) this.#streams.add(placeOf(this.#newest.id), this.#newest);
    this.#newest = stream;
  }

  /** Returns the number of open-ended streams, with this one. */
  markOpenEnded(stream: S): number {
    stream.isOpenEnded = true;
    return ++this.#openEndedCount;
  }

  find(id: number): S | undefined {
    if (this.#newest?.id === id) return this.#newest;
    const stream = this.#streams.size === 0 ? undefined : this.#streams.get(placeOf(id));
    return stream?.id === id ? stream : undefined;
  }

  remove(stream: S): void {
    this.ownBytes -= stream.ownBytes;
    if (stream.isOpenEnded) this.#openEndedCount--;
    if (this.#newest === stream) this.#newest = undefined;
    else this.#streams.delete(placeOf(stream.id));
    stream.removed();
  }

  /** In order of opening. */
  all(): S[] {
    const all = this.#streams.values().sort((a, b) => a.id - b.id);
    if (this.#newest !== undefined) all.push(this.#newest);
    return all;
  }

  clear(): void {
    this.ownBytes = 0;
    this.#openEndedCount = 0;
    this.#streams.clear();
    this.#newest = undefined;
  }
}
