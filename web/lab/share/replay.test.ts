import assert from 'node:assert/strict';
import {
  decodeFragment,
  encodeScript,
  encodeSimLink,
  labScript,
  QUOIN_VERSION,
} from '../../../src/simulation/lab/index.ts';
import { fragmentOf, payloadOf } from '../../../tests/support/fixtures/lab-links.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { Session } from '../session/session.ts';
import { runFragment } from './address.ts';
import { loadShared, noticeOf } from './replay.ts';

const HASH = '0123456789abcdef';

/** A write right after an event, and a crash between two events. */
async function record(): Promise<Session> {
  const session = await Session.create(labScript(1, 3));
  await session.load(labScript(1, 3), { untilMs: 4000 });
  await session.stepEvents(1);
  await session.act({ kind: 'put', via: 1, key: 'x', value: '1' });
  await session.load(session.script(), { untilMs: 4500 });
  await session.act({ kind: 'crash', member: 2, losesUnsynced: false });
  await session.stepEvents(5);
  return session;
}

async function open(original: Session, change: object) {
  const link = decodeFragment(fragmentOf({ ...payloadOf(runFragment(original, 50, '')), ...change }));
  assert.ok(link.kind === 'script' && link.end !== undefined);
  const session = await Session.create(labScript(2, 3));
  const shared = await loadShared(session, link.script, link.end);
  return { session, shared, notice: noticeOf(link, shared.end.hash) };
}

test('a link replays exactly in its own build, and another release says that it is one', async () => {
  const original = await record();
  const { shared, notice } = await open(original, {});
  assert.deepEqual([shared.end.hash, shared.fromEvent, notice], [original.view().hash, 50, '']);
  assert.match((await open(original, { r: '9.1.0' })).notice, /by Quoin 9\.1\.0\..*fingerprints match/);
  await assert.rejects(open(original, { r: 'see example.com' }), /names no release/);
});

test('code with another order of events runs the actions at their times, and says so', async () => {
  const original = await record();
  const [putMs] = original.script().actions.map(({ atMs }) => atMs);
  // Other heartbeats stand in for other code: the same time then has far more or far fewer events.
  for (const [heartbeatMs, r, text] of [
    [30, QUOIN_VERSION, /another build.*may differ/],
    [250, '9.1.0', /by Quoin 9\.1\.0\..*may differ/],
  ] as const) {
    const { session, notice } = await open(original, { o: { heartbeatMs }, r });
    assert.match(notice, text);
    const { operations, members } = session.view();
    assert.deepEqual(
      operations.map(({ calledMs, status }) => [calledMs, status]),
      [[putMs, 'answered']],
    );
    assert.notEqual(members[1]!.state, 'up');
    assert.equal(session.run().timeMs, original.view().timeMs);
  }
});

test('a seed counts as replayed only with an equal fingerprint', () => {
  const link = decodeFragment(encodeSimLink(1, 1, 'abc', { hash: HASH }));
  assert.equal(noticeOf(link, HASH), '');
  assert.match(noticeOf(link, 'f'.repeat(16)), /same seed.*may differ/);
  assert.match(noticeOf(decodeFragment(encodeSimLink(1, 1, 'abc')), HASH), /same seed.*may differ/);
});

test('a script without a fingerprint claims no exact replay', () => {
  assert.match(noticeOf(decodeFragment(encodeScript(labScript(1, 3)))), /no fingerprint/);
});
