/** The damage that a disk can do, and the places in a member's files where it is done. */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, truncateSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Prng } from '../../../src/base/stdx/index.ts';

export const FAULTS = ['flip', 'zero', 'misdirect', 'lose-write', 'truncate'] as const;
export type Fault = (typeof FAULTS)[number];

const PAGE_KINDS = ['meta', 'main', 'free-list', 'branch', 'key-leaf', 'small-leaf', 'overflow'] as const;
const LOG_PLACES = ['first-frame', 'middle-frame', 'last-write', 'last-frame', 'unwritten'] as const;
export const PLACES = [...PAGE_KINDS, ...LOG_PLACES, 'index-image'] as const;
export type Place = (typeof PLACES)[number];

const PAGE = 4096;
const SECTOR = 512;

interface Span {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

/** A member's files by path, to be able to drop a write later. */
export type Files = ReadonlyMap<string, Buffer>;

export const isLogPlace = (place: Place): boolean => (LOG_PLACES as readonly string[]).includes(place);

function pathsOf(dataDir: string): string[] {
  const member = join(dataDir, 'member');
  const segments = readdirSync(join(member, 'wal')).filter((name) => name.endsWith('.wal'));
  return [
    join(member, 'snap', 'db'),
    join(member, 'snap', 'index'),
    ...segments.sort().map((name) => join(member, 'wal', name)),
  ];
}

export function readFiles(dataDir: string): Files {
  return new Map(
    pathsOf(dataDir).flatMap((path) => (existsSync(path) ? [[path, readFileSync(path)] as const] : [])),
  );
}

/** Returns the used parts of the database's live pages, by kind. */
function pagesOf(path: string, db: Buffer): Map<Place, Span[]> {
  const spans = new Map<Place, Span[]>(PAGE_KINDS.map((kind) => [kind, []]));
  const add = (kind: Place, from: number, to: number): void => void spans.get(kind)!.push({ path, from, to });
  const walk = (treeAt: number, leafKind: Place): void => {
    if (db.readUInt16LE(treeAt + 6) > 0) visit(Number(db.readBigUInt64LE(treeAt + 40)) * PAGE, leafKind);
  };
  const visit = (page: number, leafKind: Place): void => {
    const isBranch = (db.readUInt16LE(page + 18) & 1) !== 0;
    const count = db.readUInt16LE(page + 20) / 2;
    add(isBranch ? 'branch' : leafKind, page, page + 24 + count * 2);
    add(isBranch ? 'branch' : leafKind, page + 24 + db.readUInt16LE(page + 22), page + PAGE);
    for (let i = 0; i < count; i++) {
      const node = page + 24 + db.readUInt16LE(page + 24 + i * 2);
      const value = node + 8 + db.readUInt16LE(node + 6);
      const flags = db.readUInt16LE(node + 4);
      if (isBranch) visit(db.readUInt32LE(node) * PAGE, leafKind);
      else if (flags === 2)
        walk(value, db.toString('latin1', node + 8, value - 1) === 'key' ? 'key-leaf' : 'small-leaf');
      else if (flags === 1) {
        const first = Number(db.readBigUInt64LE(value)) * PAGE;
        add('overflow', first, first + 24 + db.readUInt32LE(node));
      }
    }
  };
  const meta = db.readBigUInt64LE(PAGE + 152) > db.readBigUInt64LE(152) ? PAGE : 0;
  add('meta', 0, 168);
  add('meta', PAGE, PAGE + 168);
  walk(meta + 48, 'free-list');
  walk(meta + 96, 'main');
  return spans;
}

function framesOf(files: Files): Span[] {
  const frames: Span[] = [];
  for (const [path, bytes] of files) {
    if (!path.endsWith('.wal')) continue;
    const number = Number.parseInt(path.slice(-20, -4), 16);
    for (let at = 0; at + 32 <= bytes.length && bytes.readUInt32LE(at + 12) === number;) {
      const to = at + 32 + bytes.readUInt32LE(at + 4);
      frames.push({ path, from: at, to });
      at = to;
    }
  }
  return frames;
}

function spansOf(place: Place, files: Files): Span[] {
  const [[path, db]] = [...files] as [[string, Buffer]];
  if (place === 'index-image') {
    return [...files].flatMap(([name, bytes]) =>
      name.endsWith('index') ? [{ path: name, from: 0, to: bytes.length }] : [],
    );
  }
  if (!isLogPlace(place)) {
    try {
      return pagesOf(path, db).get(place)!;
    } catch (error) {
      // Earlier damage has not been noticed yet.
      if (error instanceof RangeError) return [];
      throw error;
    }
  }
  const frames = framesOf(files);
  const last = frames.at(-1)!;
  if (place === 'first-frame') return frames.filter(({ from }) => from === 0);
  if (place === 'middle-frame') return frames.slice(1, -1);
  // A seal or a commit index may follow the last write of a client.
  if (place === 'last-write') return frames.filter(({ from, to }) => to - from > 80).slice(-1);
  if (place === 'last-frame') return [last];
  return [
    { path: last.path, from: last.to, to: Math.min(last.to + 4 * SECTOR, files.get(last.path)!.length) },
  ];
}

function write(path: string, bytes: Uint8Array, offset: number): void {
  const fd = openSync(path, 'r+');
  writeSync(fd, bytes, 0, bytes.length, offset);
  closeSync(fd);
}

/** Damages a file in place. Returns a description, or undefined if the member has no such place or write. */
export function inflict(
  dataDir: string,
  place: Place,
  fault: Fault,
  earlier: Files,
  prng: Prng,
): string | undefined {
  const files = readFiles(dataDir);
  const unit = prng.pick([SECTOR, PAGE]);
  for (const { path, from, to } of prng.shuffle(spansOf(place, files))) {
    const content = files.get(path)!;
    const at = prng.between(from, to - 1);
    const start = at - (at % unit);
    const now = content.subarray(start, start + unit);
    const other = prng.below(Math.ceil(Math.min(content.length, 4 * to) / unit)) * unit;
    const replacement = {
      flip: Uint8Array.of(content[at]! ^ (1 << prng.below(8))),
      zero: new Uint8Array(now.length),
      misdirect: content.subarray(other, other + now.length),
      'lose-write': earlier.get(path)?.subarray(start, start + unit) ?? now,
      truncate: undefined,
    }[fault];
    if (replacement === undefined) truncateSync(path, prng.chance(0.5) ? at : start);
    else if (fault === 'flip') write(path, replacement, at);
    else if (replacement.length > 0 && !now.equals(replacement)) write(path, replacement, start);
    else continue;
    return `${path.slice(dataDir.length + 1)} at ${at}${fault === 'flip' ? '' : `, unit ${unit}`}`;
  }
  return undefined;
}
