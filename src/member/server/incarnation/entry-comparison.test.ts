// @ts-nocheck: the stand-ins have only the fields that the code reads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../base/stdx/index.ts';
import { EntryComparison } from './entry-comparison.ts';

const CONTRADICTION = { name: 'ContradictionError' };
const digest = (term, text) => ({ term, checksum: crc32c(Buffer.from(text)) });

/** A follower with three requests of term 2, of which the last is not committed. */
function follower(contradictedBy) {
  const log = ['', 'a', 'b', 'c'].map((text, i) => ({ index: i + 1, term: 2, data: Buffer.from(text) }));
  const requests = [];
  const delivered = [];
  const receive = (message) => comparison.holds(message) || delivered.push(message);
  const comparison = new EntryComparison({
    node: {
      term: 2,
      commitIndex: 3,
      lastIndex: 4,
      entryAt: (index) => log[index - 1],
      termAt: (index) => log[index - 1]?.term ?? null,
    },
    network: {
      incarnationOf: () => 'aa',
      queries: { entryDigest: (_, index, respond) => requests.push({ index, respond }) },
    },
    incarnation: { isContradictedBy: (other) => other === contradictedBy },
    failOnThrow: (work) => work(),
    isStopped: () => false,
    receive,
  });
  return { receive, requests, delivered };
}

const append = (from, term, prevIndex, prevTerm = 2) => ({ kind: 'append', from, term, prevIndex, prevTerm });

test('the entries of every new leader wait until its log has been compared', () => {
  const { receive, requests, delivered } = follower();
  receive(append(1n, 3, 3));
  assert.equal(delivered.length, 0);
  requests.pop().respond(digest(2, 'b'));
  receive(append(1n, 3, 4));
  assert.deepEqual([delivered.length, requests.length], [2, 0]);

  receive(append(2n, 4, 3));
  assert.throws(() => requests.pop().respond(digest(2, 'other')), CONTRADICTION);
  assert.equal(delivered.length, 2);
});

test('an uncommitted request is compared before a leader builds on it', () => {
  const { receive, requests, delivered } = follower();
  receive({ kind: 'heartbeat', from: 1n, term: 3 });
  receive(append(1n, 3, 9));
  requests.pop().respond(digest(2, 'b'));
  assert.equal(delivered.length, 2, 'Raft rejects the probe');

  receive(append(1n, 3, 4));
  const { index, respond } = requests.pop();
  assert.equal(index, 4);
  assert.throws(() => respond(digest(2, 'other')), CONTRADICTION);
  assert.equal(delivered.length, 2);
});

test('a deposed leader may have replaced an uncommitted request, but not a committed one', () => {
  const { receive, requests, delivered } = follower();
  receive(append(1n, 3, 4));
  requests.pop().respond(digest(4, 'other'));
  assert.equal(delivered.length, 1);

  receive(append(2n, 5, 3));
  assert.throws(() => requests.pop().respond(digest(4, 'other')), CONTRADICTION);
});

test('a second leader of one term is noticed even if its log is shorter', () => {
  const { receive, requests } = follower();
  receive({ kind: 'heartbeat', from: 1n, term: 2 });
  assert.throws(() => requests.pop().respond(digest(0, '')), CONTRADICTION);
});

test('a leader that does not respond is followed', () => {
  const { receive, requests, delivered } = follower();
  receive(append(1n, 3, 4));
  requests.pop().respond(undefined);
  assert.deepEqual([delivered.length, requests.length], [1, 0]);
});

test('a leader that does not respond is not followed if its history has contradicted this log before', () => {
  const { receive, requests, delivered } = follower('aa');
  receive(append(1n, 3, 4));
  assert.throws(() => requests.pop().respond(undefined), CONTRADICTION);
  assert.equal(delivered.length, 0);
});
