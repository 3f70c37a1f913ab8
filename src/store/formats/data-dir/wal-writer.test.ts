import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter, EMPTY_BYTES, Prng } from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE, type Entry, EntryKind } from '../../../raft/index.ts';
import { MemoryDisk } from '../../storage/index.ts';
import { readEtcdLog } from './wal-reader.ts';
import { FIRST_LOG_FILE, newEtcdLog, type Promises } from './wal-writer.ts';

const IDENTITY = { clusterId: 7n, memberId: 0xffff_ffff_ffff_fff1n };
const POINT = {
  index: 40,
  term: 3,
  confState: { ...EMPTY_CONF_STATE, voters: [1n, IDENTITY.memberId], learners: [5n] },
};

function putOf(body: Uint8Array): Uint8Array {
  const out = new ByteWriter(body.length + 8);
  out.bytesField(4, body);
  return out.finish();
}

async function readBack(promises?: Promises) {
  const disk = new MemoryDisk();
  await disk.makeDir('wal');
  const file = await disk.create(`wal/${FIRST_LOG_FILE}`, 'buffered');
  const bytes = newEtcdLog(IDENTITY, POINT, promises);
  await new Promise<void>((resolve, reject) =>
    file.write(bytes, 0, (error) => (error === undefined ? resolve() : reject(error))),
  );
  await file.close();
  return readEtcdLog(disk, 'wal', 0, 'wal');
}

test('a new log holds its snapshot and no vote', async () => {
  const log = await readBack();
  assert.deepEqual([log.clusterId, log.memberId], [IDENTITY.clusterId, IDENTITY.memberId]);
  assert.deepEqual(log.snapshot, POINT);
  assert.deepEqual([log.hardState, log.entries], [{ term: 3, vote: 0n, commit: 40 }, []]);
});

test('a continuing member keeps its vote and the entries after its snapshot', async () => {
  const prng = new Prng(1);
  const entries: Entry[] = [41, 42, 43].map((index) => ({
    index,
    term: index === 43 ? 5 : 4,
    kind: index === 42 ? EntryKind.CONF_CHANGE : EntryKind.NORMAL,
    data: index === 43 ? EMPTY_BYTES : putOf(prng.bytes(2000)),
  }));
  const hardState = { term: 6, vote: 0xffff_ffff_ffff_fff0n, commit: 41 };
  const log = await readBack({ hardState, entries });
  assert.deepEqual([log.hardState, log.snapshot, log.lastIndex], [hardState, POINT, 43]);
  assert.deepEqual(log.entries, entries);
});
