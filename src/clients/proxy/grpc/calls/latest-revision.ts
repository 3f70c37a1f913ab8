/** The newest revision that callers have seen, from whichever member. */
import { ByteReader } from '../../../../base/stdx/index.ts';

/** The field numbers of every response's `header`, and of its `revision`. */
const HEADER = 1;
const REVISION = 3;

/** `serializable: false`; of a field that is there twice, the last one counts. */
const LINEARIZABLE = Uint8Array.of(0x38, 0);

export class LatestRevision {
  #revision = 0;

  /** Returns whether the response is at least as new as all earlier ones. */
  note(message: Uint8Array, start: number, end: number): boolean {
    const revision = revisionOf(message, start, end);
    if (revision < this.#revision) return false;
    this.#revision = revision;
    return true;
  }
}

function revisionOf(message: Uint8Array, start: number, end: number): number {
  const reader = new ByteReader(message, start, end);
  // The header is the first field.
  if (reader.done || reader.tag() !== HEADER * 8 + 2) return 0;
  const header = new ByteReader(reader.bytes());
  while (!header.done) {
    const tag = header.tag();
    if (tag === REVISION * 8) return header.varint();
    header.skip(tag);
  }
  return 0;
}

/** Returns the same range as a linearizable request. */
export function linearizable(range: Uint8Array): Uint8Array {
  const request = new Uint8Array(range.length + LINEARIZABLE.length);
  request.set(range);
  request.set(LINEARIZABLE, range.length);
  return request;
}
