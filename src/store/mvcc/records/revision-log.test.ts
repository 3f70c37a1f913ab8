import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { REVISION_MAX } from '../limits.ts';
import { RevisionLog } from './revision-log.ts';

interface Entry {
  readonly seq: number;
  readonly id: number;
  readonly main: number;
}

function sequence(log: RevisionLog): number[] {
  const out: number[] = [];
  for (let seq = log.seekFrom(0); seq < log.end; seq = log.seekFrom(seq + 1)) out.push(seq);
  return out;
}

function sequenceBack(log: RevisionLog): number[] {
  const out: number[] = [];
  for (let seq = log.seekBack(log.end - 1); seq >= 0; seq = seq > 0 ? log.seekBack(seq - 1) : -1)
    out.push(seq);
  return out.reverse();
}

test('an entry returns every stored field, up to the limits of the fields', () => {
  const log = new RevisionLog();
  const previous = 2 ** 45;
  const seq = log.append(2 ** 31 - 2, true, REVISION_MAX, 2 ** 31 - 1, previous, 2 ** 32 - 1, 5, 2 ** 32 - 2);
  assert.equal(log.seek(seq), true);
  assert.deepEqual(
    [
      log.id,
      log.isDelete,
      log.main,
      log.sub,
      log.previous,
      log.slab,
      log.kvOffset,
      log.kvLength,
      log.isDropped,
    ],
    [2 ** 31 - 2, true, REVISION_MAX, 2 ** 31 - 1, previous, 2 ** 32 - 1, 5, 2 ** 32 - 2, false],
  );
  log.drop(seq);
  assert.equal(log.isDropped, true);
  assert.equal(log.sub, 2 ** 31 - 1);
});

test('the first of a key has no entry before it', () => {
  const log = new RevisionLog();
  log.seek(log.append(1, false, 2, 0, -1, 1, 0, 10));
  assert.equal(log.previous, -1);
});

test('revisions may not descend', () => {
  const log = new RevisionLog();
  log.append(1, false, 5, 0, -1, 1, 0, 1);
  assert.throws(() => log.append(1, false, 4, 0, 0, 1, 0, 1), /revisions ascend/);
});

test('random drops and purges match a plain list, also beyond 32 bits', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const rng = new Prng(seed);
    const firstSeq = [0, 2 ** 31 - 4096, 2 ** 32 - 4096, 2 ** 40 + 2 ** 31][seed % 4]!;
    const log = new RevisionLog(firstSeq);
    let kept: Entry[] = [];
    let main = 1;
    const check = (): void => {
      const seqs = kept.map((e) => e.seq);
      assert.deepEqual(sequence(log), seqs, `seed ${seed}`);
      assert.deepEqual(sequenceBack(log), seqs, `seed ${seed}`);
      assert.equal(log.entries, kept.length);
      for (let i = 0; i < 200 && kept.length > 0; i++) {
        const entry = rng.pick(kept);
        assert.equal(log.seek(entry.seq), true);
        assert.equal(log.id, entry.id);
        assert.equal(log.main, entry.main);
        const wanted = rng.below(main + 3);
        const first = kept.find((e) => e.main >= wanted)?.seq ?? log.end;
        assert.equal(log.seekFrom(log.firstFrom(wanted)), first, `seed ${seed}, main ${wanted}`);
        const seq = firstSeq + rng.below(log.end - firstSeq);
        assert.equal(
          log.seek(seq),
          kept.some((e) => e.seq === seq),
        );
      }
    };
    for (let round = 0; round < 5; round++) {
      for (let i = rng.below(5000); i > 0; i--) {
        if (rng.chance(0.3)) main++;
        const id = rng.below(1000);
        kept.push({ seq: log.append(id, false, main, 0, -1, 0, 0, 1), id, main });
      }
      check();
      const bound = firstSeq + rng.below(log.end - firstSeq + 1);
      const spared = seed > 4 ? firstSeq + 100 : 0;
      const share = rng.pick([0.1, 0.9, 1]);
      const left: Entry[] = [];
      for (const entry of kept) {
        if (entry.seq >= bound || entry.seq < spared || !rng.chance(share)) left.push(entry);
        else {
          log.seek(entry.seq);
          log.drop(entry.seq);
        }
      }
      for (let seq = log.seekFrom(0); seq < log.end;) {
        const next = log.chunkEnd(seq);
        log.purge(seq);
        seq = log.seekFrom(next);
      }
      kept = left;
      check();
    }
  }
});

test('a log that is emptied repeatedly frees its chunks and continues its numbering', () => {
  const log = new RevisionLog();
  for (let i = 0; i < 700_000; i++) {
    const seq = log.append(1, false, i + 2, 0, i - 1, 0, 0, 1);
    assert.equal(seq, i);
    if (i % 2048 !== 2047) continue;
    for (let s = log.seekFrom(0); s < i; s = log.seekFrom(s + 1)) log.drop(s);
    for (let s = log.seekFrom(0); s < log.end;) {
      const next = log.chunkEnd(s);
      log.purge(s);
      s = log.seekFrom(next);
    }
    assert.equal(log.entries, 1);
  }
});

test('one old entry does not make the log remember the chunks that were purged after it', () => {
  const log = new RevisionLog();
  log.append(0, false, 1, 0, -1, 0, 0, 1);
  for (let seq = 1; seq < 100 * 2048; seq++) {
    log.seek(log.append(1, false, seq + 1, 0, -1, 0, 0, 1));
    log.drop(seq);
    if (seq % 2048 === 2047) log.purge(seq);
  }
  const last = log.append(1, false, 2 ** 20, 0, -1, 0, 0, 1);
  assert.equal(log.chunkCount, 2);
  assert.deepEqual([...sequence(log), ...sequenceBack(log)], [0, last, 0, last]);
  assert.deepEqual([log.seek(5000), log.seekFrom(log.firstFrom(5000))], [false, last]);
});

test('entries read the same after their chunk has become narrow, or has stayed wide because one does not fit', () => {
  for (let seed = 1; seed <= 12; seed++) {
    const rng = new Prng(seed);
    const log = new RevisionLog();
    const [mainStep, subMax] = rng.pick([
      [1, 128],
      [1, 2 ** 19],
      [1, 2 ** 31],
      [2 ** 22, 2],
    ])!;
    let main = rng.pick([1, 2 ** 40]);
    const entries = Array.from({ length: 3 * 2048 + 5 }, (_, seq) => {
      main += rng.below(mainStep! + 1);
      const previous = rng.below(seq + 1) - 1;
      const entry = [rng.below(2 ** 31 - 1), rng.chance(0.5), main, rng.below(subMax!), previous] as const;
      const length = rng.below(2 ** 31);
      log.append(...entry, 1 + (seq >> 11), 8, length);
      return [...entry, length];
    });
    for (let seq = 0; seq < log.end; seq += 2 + rng.below(100))
      if (log.seek(seq) && seed % 2 === 0) log.drop(seq);
    log.purge(0);
    const wide = log.bytes;
    log.narrowBelow(3);
    assert.equal(log.bytes < wide, mainStep! * subMax! <= 2 ** 19, `seed ${seed}`);
    log.purge(2048);
    for (let seq = log.seekFrom(0); seq < log.end; seq = log.seekFrom(seq + 1)) {
      assert.deepEqual(
        [log.id, log.isDelete, log.main, log.sub, log.previous, log.kvLength],
        entries[seq],
        `seed ${seed}`,
      );
      if (seq >= 2 * 2048) assert.deepEqual([log.slab, log.kvOffset], [1 + (seq >> 11), 8]);
    }
  }
});
