/** Receives snapshots that were recorded from etcd members. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { ByteReader } from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE, type Snapshot } from '../../../raft/index.ts';
import { Store } from '../../../store/mvcc/index.ts';
import { MemoryBackend } from '../../../store/storage/index.ts';
import type { StagedState } from '../index.ts';
import { EtcdSnapshots } from './etcd-snapshots.ts';
import { MemorySpool } from './spool.ts';

/** Holds a folder for each version, with `N.c2s` for what was sent on each connection. */
const RECORDED = process.env['QUOIN_ETCD_PEER'] ?? '';
const SKIPPED = existsSync(RECORDED) ? false : 'QUOIN_ETCD_PEER names no folder with recorded traffic';

/** The chunked body of the first `POST /raft/snapshot`, if there is one. */
function snapshotBody(sent: Buffer): Buffer | undefined {
  const start = sent.indexOf('POST /raft/snapshot ');
  if (start < 0) return undefined;
  const chunks: Buffer[] = [];
  for (let at = sent.indexOf('\r\n\r\n', start) + 4; ;) {
    const lineEnd = sent.indexOf('\r\n', at);
    const length = Number.parseInt(sent.toString('latin1', at, lineEnd), 16);
    if (length === 0) return Buffer.concat(chunks);
    chunks.push(sent.subarray(lineEnd + 2, lineEnd + 2 + length));
    at = lineEnd + 2 + length + 2;
  }
}

/** Returns a field that is itself a message. */
function fieldOf(message: Uint8Array, field: number): Uint8Array {
  for (const reader = new ByteReader(message); !reader.done;) {
    const tag = reader.tag();
    if (tag === field * 8 + 2) return reader.bytes();
    reader.skip(tag);
  }
  throw new Error(`there is no field ${field}`);
}

function numbersOf(message: Uint8Array, field: number): bigint[] {
  const numbers: bigint[] = [];
  for (const reader = new ByteReader(message); !reader.done;) {
    const tag = reader.tag();
    if (tag === field * 8) numbers.push(reader.uvarint64());
    else reader.skip(tag);
  }
  return numbers;
}

function announcedBy(message: Uint8Array): Snapshot {
  const metadata = fieldOf(fieldOf(message, 9), 2);
  const conf = fieldOf(metadata, 1);
  return {
    index: Number(numbersOf(metadata, 2)[0]),
    term: Number(numbersOf(metadata, 3)[0]),
    confState: { ...EMPTY_CONF_STATE, voters: numbersOf(conf, 1), learners: numbersOf(conf, 2) },
    data: new Uint8Array(0),
  };
}

async function takeIn(snapshot: Snapshot, database: Uint8Array): Promise<StagedState> {
  const clock = new ManualClock();
  const backend = new MemoryBackend();
  const store = new Store(backend, { hashSeed: 1 });
  let taken: StagedState | undefined;
  const sink = new EtcdSnapshots(() => Promise.resolve(new MemorySpool())).sink({
    snapshot,
    identity: { clusterId: 1n, memberId: 2n },
    clock,
    stage: () => backend.stage(),
    builder: store.builder(),
    onComplete: (state) => {
      taken = state;
    },
    onDropped: () => {},
  });
  await sink.write(database);
  let isDone = false;
  const finishing = sink.finish().finally(() => {
    isDone = true;
  });
  finishing.catch(() => {});
  while (!isDone) {
    clock.runDeferred();
    await new Promise((resolve) => setImmediate(resolve));
  }
  await finishing;
  return taken!;
}

test('snapshots of real members match their metadata', { skip: SKIPPED }, async (t) => {
  const versions = new Set<string>();
  for (const version of readdirSync(RECORDED)) {
    const files = readdirSync(join(RECORDED, version)).filter((name) => name.endsWith('.c2s'));
    for (const name of files) {
      const body = snapshotBody(readFileSync(join(RECORDED, version, name)));
      if (body === undefined) continue;
      const messageEnd = 8 + Number(body.readBigUInt64BE(0));
      const announced = announcedBy(body.subarray(8, messageEnd));
      const { snapshot, builder } = await takeIn(announced, body.subarray(messageEnd));
      assert.deepEqual(snapshot, announced, `${version}, ${name}`);
      assert.equal(builder.load(), false);
      t.diagnostic(`${version}: entry ${snapshot.index} of term ${snapshot.term}`);
      versions.add(version);
    }
  }
  assert.ok(versions.size >= 3, 'there is one of each version');
});
