import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AppendWork, Message } from '../../../raft/index.ts';
import { combineAcknowledgements } from './acknowledgements.ts';

const accepted = (index: number, more = {}) =>
  ({ kind: 'append-response', to: 1n, term: 2, index, reject: false, ...more }) as Message;
const work = (response: Message, ack: unknown = null) => ({ responses: [response], ack }) as AppendWork;
const responsesOf = (...responses: Message[]) =>
  combineAcknowledgements(responses.map((each) => work(each))).responses;

test('of the accepted appends of one leader, only the highest is sent', () => {
  assert.deepEqual(responsesOf(accepted(5), accepted(9), accepted(7)), [accepted(9)]);
});

test('rejections, votes, and responses for another leader or term are all sent, in their order', () => {
  const vote = { kind: 'vote-response', to: 1n, term: 2, reject: false } as Message;
  for (const between of [
    accepted(6, { reject: true }),
    vote,
    accepted(6, { to: 3n }),
    accepted(6, { term: 3 }),
  ]) {
    const all = [accepted(5), between, accepted(7)];
    assert.deepEqual(responsesOf(...all), all);
  }
});

test("the member's own log is acknowledged up to the last update that had entries", () => {
  const works = [work(accepted(5), { index: 5 }), work(accepted(6), { index: 6 }), work(accepted(6))];
  assert.deepEqual(combineAcknowledgements(works).ack, { index: 6 });
});
