/** The rule for the revision in a watch response's header. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  encode,
  type Message,
  type Program,
  type RawClient,
  type RawStream,
} from '../../support/harness/index.ts';
import { WatchSide } from './watch-side.ts';

const STORE_REVISION = 2000;

const response = (revision: number, events: number[], rest: Message = {}): Message => ({
  header: { revision },
  events: events.map((each) => ({ kv: { key: Buffer.from('k'), mod_revision: each } })),
  ...rest,
});

function faultsOf(responses: Message[], program: Program = 'quoin', live = true): string {
  let receive: ((body: Buffer) => void) | undefined;
  const stream: RawClient['stream'] = (_path, onMessage) => {
    receive = onMessage;
    return { send: () => {} } as unknown as RawStream;
  };
  const side = new WatchSide({ stream }, program);
  side.send(new Uint8Array(), live);
  for (const each of [response(599, [], { created: true }), ...responses])
    receive!(Buffer.from(encode('WatchResponse', each)));
  side.caughtUp(STORE_REVISION);
  return side.faults.join('\n');
}

test('a header may be above the last event if no event lies between them', () => {
  assert.equal(faultsOf([response(601, [600]), response(602, [602])]), '');
});

test('a header that would make a resuming client miss an event is a fault', () => {
  for (const early of [response(601, [600]), response(601, []), response(601, [], { watch_id: -1 })])
    assert.match(faultsOf([early, response(601, [601])]), /601: missed by a client/);
});

test('a header is neither below its events nor above the store', () => {
  assert.match(faultsOf([response(600, [601])]), /is below/);
  assert.match(faultsOf([response(STORE_REVISION + 1, [600])]), /above the store's/);
});

test('no client resumes after a created response or an unfinished series of fragments', () => {
  const series = [response(9, [5], { fragment: true }), response(9, [5, 6])];
  assert.equal(faultsOf(series, 'quoin', false), '');
  assert.match(faultsOf([...series, response(9, [9])], 'quoin', false), /missed/);
});

test('only etcd may put its current revision on a full batch', () => {
  const full = Array.from({ length: 1000 }, (_, i) => i + 1);
  const rest = response(1001, [1001]);
  assert.equal(faultsOf([response(1001, full), rest], 'etcd', false), '');
  assert.match(faultsOf([response(1001, full), rest], 'quoin', false), /missed/);
  assert.match(faultsOf([response(1001, full.slice(1)), rest], 'etcd', false), /missed/);
});

test('a live watcher may get several revisions at once, but only rarely', () => {
  const batches = Array.from({ length: 9 }, (_, i) => response(601 + 2 * i, [600 + 2 * i, 601 + 2 * i]));
  assert.equal(faultsOf(batches.slice(0, 1)), '');
  assert.match(faultsOf(batches), /live, but 2 revisions/);
});
