import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerStatus } from '../../server/repair/repair-network.ts';
import { chooseDonors } from './choose-donor.ts';

/** Member 1 is damaged. Each word describes one of the others: `TERM:LEADER`, or the kind of its status. */
function choose(hasLostLog: boolean, words: string, removed: bigint[] = []): string {
  const peers = words.split(' ');
  const voters = [1n, ...peers.map((_, i) => BigInt(i + 2))];
  const members = voters.map((id) => ({ id, peerUrls: [`m${id}`] }));
  const statuses = peers.map((word, i) => {
    const id = BigInt(i + 2);
    const [term, leader] = word.split(':');
    const serving = {
      kind: 'serving',
      id,
      term: Number(term),
      leader: BigInt(leader ?? 0),
      voters,
      members,
      removed,
    };
    const others = word === 'repairing' ? { kind: word, id } : { kind: word };
    return [`m${id}`, (leader === undefined ? others : serving) as PeerStatus] as const;
  });
  const choice = chooseDonors(1n, hasLostLog, new Map(statuses));
  return choice.kind === 'ask' ? choice.donors.map(({ url }) => url).join(' ') : choice.kind;
}

test('a database may come from any peer that serves, with or without a leader', () => {
  assert.equal(choose(false, '5:2 5:2'), 'm2 m3');
  assert.equal(choose(false, 'repairing 5:0'), 'm3');
  assert.equal(choose(false, 'unable 5:2'), 'm3');
  assert.equal(choose(false, 'repairing silent'), 'wait');
});

test('a member that does not know its history takes no database from a peer that a restore may have left out', () => {
  const choiceOf = (history: string | undefined, leader: bigint) => {
    const status = {
      kind: 'serving',
      id: 2n,
      term: 2,
      leader,
      voters: [],
      members: [],
      removed: [],
      history,
    };
    return chooseDonors(1n, false, new Map([['m2', status as PeerStatus]]), undefined, false).kind;
  };
  assert.equal(choiceOf('aa', 0n), 'wait');
  assert.equal(choiceOf('aa', 3n), 'ask');
  assert.equal(choiceOf(undefined, 0n), 'ask');
});

test('a log comes only from the leader of the newest term', () => {
  assert.equal(choose(true, '5:3 5:3'), 'm3');
  assert.equal(choose(true, '5:0 silent'), 'wait');
  assert.equal(choose(true, '5:2 6:0'), 'wait');
});

test('among five voters, a silent one could still count a lost vote', () => {
  assert.equal(choose(true, '5:2 5:2 5:2 silent'), 'wait');
  assert.equal(choose(true, '5:2 5:2 5:2 6:0'), 'wait');
  assert.equal(choose(true, '5:2 5:2 5:2 4:0'), 'm2');
  assert.equal(choose(true, '5:2 5:2 5:2 repairing'), 'm2');
  assert.equal(choose(true, '5:2 5:2 5:2 unable'), 'impossible');
});

test('a repair is impossible if only etcd could help, or if the member was removed', () => {
  assert.equal(choose(false, 'unable unable'), 'impossible');
  assert.equal(choose(false, 'unable silent'), 'wait');
  assert.equal(choose(true, 'unable 5:2'), 'impossible');
  assert.equal(choose(true, 'unable 5:3'), 'm3');
  assert.equal(choose(false, '5:2 5:2', [1n]), 'impossible');
});

test('a log comes only from a leader that has applied the last entry which the member has committed', () => {
  const choiceAt = (applied: number, termStart: number) => {
    const outline = {
      applied,
      terms: [
        { index: termStart, term: 5 },
        { index: 1, term: 4 },
      ],
    };
    const leader = {
      kind: 'serving',
      id: 2n,
      term: 5,
      leader: 2n,
      voters: [1n, 2n],
      members: [],
      removed: [],
      outline,
    };
    return chooseDonors(1n, true, new Map([['m2', leader as PeerStatus]]), { index: 12, term: 5 });
  };
  assert.equal(choiceAt(12, 10).kind, 'ask');
  assert.match(JSON.stringify(choiceAt(11, 10)), /has not applied the entry 12/);
  assert.ok('isContradicted' in choiceAt(20, 13));
});
