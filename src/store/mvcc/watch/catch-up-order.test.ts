import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Fixture } from '../../../../tests/support/fixtures/mvcc/watch-fixture.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { SCAN_RECORDS_PER_BATCH_MAX, SCAN_RECORDS_PER_STEP_MAX } from './limits.ts';

const [BUSY, QUIET, NEW] = ['busy', 'quiet', 'new'].map(encodeUtf8) as [Uint8Array, Uint8Array, Uint8Array];
const REVISIONS = 12 * SCAN_RECORDS_PER_BATCH_MAX;
/** The event-loop iterations of one batch, and of one reading of the history. */
const BATCH_TURNS = SCAN_RECORDS_PER_BATCH_MAX / SCAN_RECORDS_PER_STEP_MAX + 2;
const SWEEP_TURNS = 12 * BATCH_TURNS;

function setUp() {
  const f = new Fixture();
  const put = (key: Uint8Array): number => {
    f.history.txn([{ kind: 'put', key, value: key }]);
    return f.history.revision;
  };
  for (let i = 0; i < REVISIONS; i++) put(BUSY);
  put(QUIET);
  return { f, put };
}

test('a hundred watchers that resume one after the other share two readings of the history', () => {
  const { f } = setUp();
  const probes = Array.from({ length: 100 }, (_, i) => {
    f.turns(2);
    return f.watch({ key: QUIET, startRevision: 2 + ((REVISIONS / 2 + i * 60_659) % REVISIONS) });
  });
  f.turns(2.5 * SWEEP_TURNS);
  for (const probe of probes) probe.checkComplete();
});

for (const place of ['history', 'event log']) {
  test(`a watcher near the end of the ${place} waits for one batch of the old ones`, () => {
    const { f, put } = setUp();
    const inHistory = put(NEW);
    const old = f.watch({ key: QUIET, startRevision: 2 });
    f.turns(3);
    const near = f.watch({ key: NEW, startRevision: place === 'history' ? inHistory : put(NEW) });
    f.turns(BATCH_TURNS + 5);
    near.checkComplete();
    assert.deepEqual([near.responses.length, old.responses.length], [1, 0]);
  });
}

test('watchers that keep arriving before and behind it do not starve one in the middle', () => {
  const { f } = setUp();
  const middle = f.watch({ key: QUIET, startRevision: REVISIONS / 2 });
  for (let turn = 0; turn < SWEEP_TURNS; turn += 10) {
    f.watch({ key: NEW, startRevision: 2 });
    f.watch({ key: NEW, startRevision: REVISIONS - 100 });
    f.turns(20);
  }
  middle.checkComplete();
});

test('a watcher that the sweep has passed makes progress before the sweep ends', () => {
  const { f } = setUp();
  const far = f.watch({ key: QUIET, startRevision: 2 });
  f.turns(3 * BATCH_TURNS);
  const passed = f.watch({ key: BUSY, startRevision: 2 });
  f.turns(3 * BATCH_TURNS);
  assert.ok(passed.responses.length > 0);
  assert.equal(far.responses.length, 0);
});
