import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeTemporaryFiles } from '../../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { TrafficFixture } from '../../../../tests/support/fixtures/api/traffic-fixture.ts';
import {
  FILE_IDLE_MS_MAX,
  FILE_POLL_MS,
  FILE_STALLED_MS,
  FILES_MAX,
  VOLUME_RESERVE_BYTES,
} from './limits.ts';

const MB = 1_000_000;

/** All files may have 10 MB, and one 5 MB. */
function setUp() {
  const disk = new FakeTemporaryFiles();
  const fixture = new TrafficFixture({ responseBytesMax: 4 * MB, files: { disk, bytesMax: 10 * MB } });
  const client = fixture.client();
  const sent = (bytes: number) => {
    const file = fixture.traffic.fileForRead(client.call())!;
    const isWritten = file.append(new Uint8Array(bytes));
    file.detach();
    return Object.assign(file, { isWritten });
  };
  return { disk, fixture, client, sent, clock: fixture.clock, files: fixture.traffic.files! };
}

test('the files keep their limits, which only a write that is being applied may exceed', () => {
  const { sent, fixture, files, clock, disk } = setUp();
  const written = [6 * MB, 5 * MB, 5 * MB, 1].map(sent).map((file) => [file.isWritten, file.isCrowdedOut]);
  assert.deepEqual(written, [
    [false, false],
    [true, false],
    [true, false],
    [false, true],
  ]);
  assert.ok(fixture.traffic.fileForWrite()!.append(new Uint8Array(MB)));
  files.close();
  assert.deepEqual([disk.openCount, files.usedBytes, clock.timerCount], [0, 0, 0]);
  for (let i = 0; i <= FILES_MAX; i++) sent(1);
  assert.equal(disk.openCount, FILES_MAX);
});

test('the files leave a reserve on the volume, and are closed when others use it', () => {
  const { sent, disk, clock } = setUp();
  disk.volumeBytes = VOLUME_RESERVE_BYTES + 3 * MB;
  assert.deepEqual([sent(2 * MB).isWritten, sent(2 * MB).isWritten], [true, false]);
  disk.volumeBytes = VOLUME_RESERVE_BYTES / 2;
  clock.advance(FILE_POLL_MS);
  assert.equal(disk.openCount, 0);
});

test('a file is kept while it is read, however slowly, and closed after a long stall', () => {
  const { sent, clock } = setUp();
  const [slow, stalled] = [sent(3), sent(3)];
  for (let at = 0; at < 3; at++) {
    clock.advance(FILE_IDLE_MS_MAX - FILE_POLL_MS);
    assert.ok(slow.read(at, new Uint8Array(1)));
  }
  assert.deepEqual([stalled.read(0, new Uint8Array(1)), slow.isClosed], [false, true]);
});

test('a response that waits for room gets that of a stalled client', () => {
  const { sent, clock, files, client } = setUp();
  const [reading, stalled] = [sent(5 * MB), sent(4 * MB)];
  let runs = 0;
  files.wait(client.share, { call: client.call(), requestBytes: 0, bytes: 3 * MB, run: () => runs++ });
  clock.advance(FILE_STALLED_MS - FILE_POLL_MS);
  assert.deepEqual([runs, reading.read(0, new Uint8Array(1))], [0, true]);
  clock.advance(2 * FILE_POLL_MS);
  assert.deepEqual([runs, reading.isClosed, stalled.isClosed], [1, false, true]);
});

test('a file is closed if its flush fails, or its call ends before the response is sent', () => {
  const { sent, disk, fixture, client, clock } = setUp();
  const damaged = sent(5 * MB);
  disk.endFlushes(false);
  assert.equal(damaged.read(0, new Uint8Array(1)), false);
  const call = client.call();
  assert.ok(fixture.traffic.fileForRead(call)!.append(new Uint8Array(1)));
  call.finish(1, '');
  clock.advance(FILE_POLL_MS);
  assert.equal(disk.openCount, 0);
});

test('while the disk stalls, no read creates or extends a file, and those that need one wait', () => {
  const { sent, fixture, files, client, clock, disk } = setUp();
  const begun = sent(MB);
  fixture.isDiskStalled = true;
  const refused = sent(MB);
  assert.deepEqual([refused.isWritten, refused.isCrowdedOut, disk.openCount], [false, true, 1]);
  assert.deepEqual([begun.append(new Uint8Array(1)), files.hasRoomFor(1)], [false, false]);
  begun.close();
  let runs = 0;
  files.wait(client.share, { call: client.call(), requestBytes: 0, bytes: MB, run: () => runs++ });
  clock.advance(10 * FILE_POLL_MS);
  assert.equal(runs, 0);
  fixture.isDiskStalled = false;
  clock.advance(FILE_POLL_MS);
  assert.deepEqual([runs, sent(MB).isWritten], [1, true]);
});
