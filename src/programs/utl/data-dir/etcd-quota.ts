/**
 * The quota that etcd needs for a store. etcd counts its whole file, which only a defragmentation shrinks. The quota
 * allows for every record twice, because a rewritten key keeps its old revision until a compaction. Later writes then
 * reuse the freed pages.
 */
import { EMPTY_BYTES, Prng } from '../../../base/stdx/index.ts';
import { QUOTA_BYTES_DEFAULT, QUOTA_BYTES_RECOMMENDED_MAX } from '../../../member/server/index.ts';
import { BboltFill } from '../../../store/bolt/index.ts';
import { type BackendReader, TABLES } from '../../../store/mvcc/index.ts';

const MIB = 2 ** 20;
/** etcd's `FillPercent` for revisions. The other buckets have bbolt's default, except in a defragmentation. */
const KEY_FILL_SHARE = 0.9;
const OTHER_FILL_SHARE = 0.5;
/** A quiet etcd commits each put by itself, and a defragmentation 10,000 records at once. */
const RECORDS_PER_COMMIT = [1, 10_000];
/** Enough records to tell how well a random order fills the pages. */
const SAMPLE_RECORDS = 100_000;
/** A rewritten record has a longer revision and version, and a single byte can double the pages of a leaf. */
const RECORD_GROWTH_BYTES = 8;
/** For branches, which take up to 2%, and for free pages that are too scattered to be reused. Together they took 14% with values of 15 kB. */
const HEADROOM = 1.25;
/** Each commit copies the last leaf, of up to five records, and the pages of the two commits before it may not be free yet. */
const COPIED_RECORDS = 15;
/** etcd adds a request's size to that of the file before it compares. By default, a request has at most 1.5 MiB. */
const REQUEST_BYTES = 2 * MIB;

export interface EtcdQuota {
  /** Enough for a defragmentation, and for writing every key once more before the next compaction. */
  readonly bytes: number;
  /** Enough for a defragmentation and a few writes. */
  readonly leastBytes: number;
}

/** The leaves of a bucket, for records in their present order or in a random one, whichever takes more. Mixed sizes leave more padding. */
class Leaves {
  readonly #inOrder: BboltFill[];
  readonly #shuffled: BboltFill;
  readonly #random = new Prng(1);
  /** A random selection of the records' sizes, in random order. */
  readonly #sample: number[] = [];
  #count = 0;
  #bytes = 0;

  constructor(fillShare: number) {
    this.#inOrder = RECORDS_PER_COMMIT.map((count) => new BboltFill(fillShare, count));
    this.#shuffled = new BboltFill(fillShare, 1);
  }

  add(bytes: number): void {
    for (const fill of this.#inOrder) fill.add(bytes);
    this.#bytes += bytes;
    const at = Math.floor(this.#random.float() * ++this.#count);
    if (this.#count <= SAMPLE_RECORDS) this.#sample.push(this.#sample[at] ?? bytes);
    if (at < SAMPLE_RECORDS) this.#sample[at] = bytes;
  }

  finish(): number {
    let sampleBytes = 0;
    for (const bytes of this.#sample) {
      this.#shuffled.add(bytes);
      sampleBytes += bytes;
    }
    const shuffledBytes = sampleBytes === 0 ? 0 : (this.#shuffled.finish() * this.#bytes) / sampleBytes;
    return Math.max(shuffledBytes, ...this.#inOrder.map((fill) => fill.finish()));
  }
}

export function etcdQuotaOf(records: Pick<BackendReader, 'scan'>): EtcdQuota {
  let leafBytes = 0;
  let largestBytes = 0;
  for (const table of TABLES) {
    const leaves = new Leaves(table === 'key' ? KEY_FILL_SHARE : OTHER_FILL_SHARE);
    records.scan(table, EMPTY_BYTES, undefined, (key, value) => {
      const bytes = key.length + value.length + RECORD_GROWTH_BYTES;
      leaves.add(bytes);
      largestBytes = Math.max(largestBytes, bytes);
      return true;
    });
    leafBytes += leaves.finish();
  }
  const spareBytes = COPIED_RECORDS * largestBytes + REQUEST_BYTES;
  const quotaFor = (copies: number): number =>
    Math.ceil((copies * leafBytes * HEADROOM + spareBytes) / MIB) * MIB;
  return { bytes: quotaFor(2), leastBytes: quotaFor(1) };
}

export function etcdQuotaText({ bytes, leastBytes }: EtcdQuota): string {
  const text = `etcd needs --quota-backend-bytes=${bytes} or more; its default is ${bytes > QUOTA_BYTES_DEFAULT ? 'too small' : 'enough'}`;
  if (bytes <= QUOTA_BYTES_RECOMMENDED_MAX) return text;
  return (
    `${text}. etcd accepts this quota, but warns above 8 GiB. It leaves enough space to rewrite all keys between two compactions: ` +
    `the present data alone needs ${leastBytes} bytes, and less once old revisions are compacted`
  );
}
