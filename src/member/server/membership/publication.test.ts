import assert from 'node:assert/strict';
import { test } from 'node:test';
import { etcdEntries } from '../../../../tests/support/fixtures/server/entry-format.ts';
import { Proposals } from '../proposals.ts';
import { Publication, type PublicationParts } from './publication.ts';

const ATTRIBUTES = { memberId: 5n, name: 'm', clientUrls: ['http://m:2379'] };

function publication(isKnownAtFirst: boolean) {
  const proposals = new Proposals(0, etcdEntries());
  let isKnown = isKnownAtFirst;
  const machine = { cluster: { get: () => (isKnown ? ATTRIBUTES : undefined) } };
  const one = new Publication(ATTRIBUTES, { proposals, machine } as unknown as PublicationParts);
  one.begin();
  return { one, proposals, learn: () => void (isKnown = true) };
}

test('a joiner does not publish itself again if a snapshot contains its attributes', () => {
  const { one, learn } = publication(false);
  one.noteInstalled();
  assert.equal(one.isDone, false, 'the state is older');
  learn();
  one.noteInstalled();
  assert.equal(one.isDone, true);
});

test('a member that was there before waits for its own entry: the state may be older than its start', () => {
  const { one, proposals } = publication(true);
  one.noteInstalled();
  assert.equal(one.isDone, false);
  proposals.take(1)!.reply(new Uint8Array(0), 0, 0);
  assert.equal(one.isDone, true);
});
