import assert from 'node:assert/strict';
import { test } from 'node:test';
import { admitOwnMembers, type OldMembersParts } from './old-members.js';

const [OWN, JOINER, OLD] = [1n, 2n, 3n];
const entry = (id: bigint, clientUrls: string[] = []) => ({ id, peerUrls: [`peer-${id}`], clientUrls });

test('a joiner that lists no members yet is admitted, but does not vouch for an old member', async () => {
  const members = [entry(OWN, ['client']), entry(JOINER), entry(OLD)];
  const responses = new Map([
    ['peer-2', { cluster: { clusterId: 1n, members: [] }, report: { memberId: '2', hasHistory: false } }],
    ['peer-3', { cluster: { clusterId: 1n, members: [entry(OLD, ['client'])] } }],
  ]);
  const keptOut = new Set([JOINER, OLD]);
  let rounds = 0;
  const parts = {
    member: {
      options: { clusterId: 1n, memberId: OWN },
      machine: { cluster: { list: () => members, get: (id: bigint) => members[Number(id) - 1] } },
    },
    history: { keptOut, listed: new Set(), differsFrom: () => false, noteConflict: () => {} },
    poller: { ask: async () => responses },
    waits: { within: async () => assert.ok(++rounds < 3, 'cancelled') },
  };
  await assert.rejects(admitOwnMembers(parts as unknown as OldMembersParts), /cancelled/);
  assert.deepEqual([...keptOut], [OLD]);
});
