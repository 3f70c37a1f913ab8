import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SNAPSHOT_REST_MS_MAX } from '../../server/limits.js';
import {
  NEW,
  openFollower,
  openSource,
  testSnapshotInstall,
} from '../../server/snapshot/snapshot-install.conformance.js';
import { LEGACY_PROTOCOL } from '../legacy-protocol.js';
import { QuoinEntries } from '../log/quoin-entries.js';
import { QUOIN_SNAPSHOTS } from './quoin-snapshots.js';

const formats = { entries: new QuoinEntries(), snapshots: QUOIN_SNAPSHOTS, legacyProtocol: LEGACY_PROTOCOL };

testSnapshotInstall(formats);

test('a transfer that is given up, or that damage ends, leaves nothing behind', async () => {
  const source = await openSource(formats);
  const chunks = await source.chunks();
  const follower = await openFollower(formats, 4);
  const before = follower.digest();
  const message = follower.messageAbout(source);
  const bent = chunks.map((chunk) => chunk.slice());
  bent[1]![bent[1]!.length >> 1]! ^= 4;
  const { snapshot } = message;
  const foreign = { ...snapshot.confState, voters: [...snapshot.confState.voters, 77n] };
  const cases: [string, () => Promise<unknown>][] = [
    ['damaged', () => follower.deliver(message, bent)],
    ['too early', () => follower.deliver(message, chunks.slice(0, -1))],
    ['after its end', () => follower.deliver(message, [...chunks, chunks[1]!])],
    ['announced', () => follower.deliver({ ...message, snapshot: { ...snapshot, index: NEW + 1 } }, chunks)],
    ['announced', () => follower.deliver({ ...message, snapshot: { ...snapshot, term: 1 } }, chunks)],
    [
      'do not match its header',
      () => follower.deliver({ ...message, snapshot: { ...snapshot, confState: foreign } }, chunks),
    ],
    [
      'aborted',
      async () => {
        const writer = follower.network.receiver!.beginSnapshot(message)!;
        const writing = writer.write(chunks[0]!);
        writer.abort();
        await writing;
      },
    ],
  ];
  for (const [what, attempt] of cases) {
    await assert.rejects(follower.finish(attempt()), new RegExp(what));
    await follower.until(() => follower.lines.some((line) => line.includes('a snapshot was dropped')));
    follower.lines.length = 0;
    assert.equal(await follower.backend.leftover(), undefined, what);
    assert.equal(follower.digest(), before, what);
    // After a failure of its own it takes nothing for a while.
    if (what !== 'aborted') assert.equal(await follower.deliver(message, chunks), false, what);
    follower.clock.advance(SNAPSHOT_REST_MS_MAX);
  }
  await follower.finish(follower.deliver(message, chunks));
  await follower.until(() => follower.appliedIndex === NEW);
  assert.equal(follower.digest(), source.digest());
});
