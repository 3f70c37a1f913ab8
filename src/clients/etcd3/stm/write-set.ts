/** The writes of a software transaction, in a form that etcd takes: no key is touched twice. */
import type { IDeleteRangeRequest, IPutRequest, IRequestOp } from '../messages/kv.ts';
import { Range, ZERO_KEY } from '../range.ts';

export class WriteSet {
  readonly #puts = new Map<string, IPutRequest>();
  #deletions: Range[] = [];

  put(request: IPutRequest): void {
    const key = request.key!;
    this.#deletions = this.#deletions.flatMap((range) => without(range, key));
    this.#puts.set(key.toString('latin1'), request);
  }

  delete({ key, range_end: end }: IDeleteRangeRequest): void {
    const range = new Range(key!, end);
    for (const [name, { key: written }] of this.#puts) if (range.includes(written!)) this.#puts.delete(name);
    this.#deletions.push(range);
  }

  /** The value that was put there, null if the key was deleted, undefined if it was not touched. */
  find(key: Buffer): IPutRequest | null | undefined {
    const written = this.#puts.get(key.toString('latin1'));
    if (written !== undefined) return written;
    return this.#deletions.some((range) => range.includes(key)) ? null : undefined;
  }

  /** All that is touched. */
  get ranges(): Range[] {
    return [...[...this.#puts.values()].map(({ key }) => new Range(key!)), ...this.#deletions];
  }

  get operations(): IRequestOp[] {
    const deletions = this.#deletions.map(({ start, end }) => ({
      request_delete_range: { key: start, range_end: end },
    }));
    return [...deletions, ...[...this.#puts.values()].map((request) => ({ request_put: request }))];
  }
}

/** The rest of a range without one of its keys. */
function without(range: Range, key: Buffer): Range[] {
  if (!range.includes(key)) return [range];
  if (range.end.length === 0) return [];
  const rest: Range[] = [];
  if (range.start.compare(key) < 0) rest.push(new Range(range.start, key));
  const next = Buffer.concat([key, ZERO_KEY]);
  if (range.end.equals(ZERO_KEY) || next.compare(range.end) < 0) rest.push(new Range(next, range.end));
  return rest;
}
