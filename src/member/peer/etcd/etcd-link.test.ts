import assert from 'node:assert/strict';
import { test } from 'node:test';
import { heartbeat } from '../../../../tests/support/fixtures/peer/recorders.js';
import type { Message } from '../../../raft/index.js';
import { HISTORY_HEADER } from './admission.js';
import type { EtcdPeerEnvironment } from './environment.js';
import { EtcdLink, type LinkOwner } from './etcd-link.js';
import type { StreamSender } from './stream-sender.js';

const [LISTED, ANNOUNCED] = ['http://listed:2380', 'http://announced:2380'];

function linkOf(differsFrom: (other: string | undefined) => boolean, onForeign = (): void => {}): EtcdLink {
  const owner: Partial<LinkOwner> = {
    urlsOf: () => [LISTED, ANNOUNCED],
    isVouchedFor: (_, url) => url === LISTED,
    onConnected: () => {},
    onForeign,
  };
  return new EtcdLink(2n, { history: { differsFrom } } as EtcdPeerEnvironment, owner as LinkOwner);
}

test('an address that the peer has only announced is used until its stream ends', () => {
  const link = linkOf(() => false);
  link.onOpen(ANNOUNCED, () => undefined);
  assert.equal(link.url, ANNOUNCED);
  link.onLost(true, 'ECONNRESET');
  assert.equal(link.url, LISTED);
});

test('an open stream carries nothing more once this member has another history than the peer', () => {
  let own: string | undefined;
  let ends = 0;
  const link = linkOf(
    (other) => own !== undefined && other !== own,
    () => ends++,
  );
  const sent: Message[] = [];
  link.onOpen(LISTED, (name) => (name === HISTORY_HEADER ? 'b'.repeat(16) : undefined));
  link.attach({ kind: 'message', send: (message) => sent.push(message) > 0 } as StreamSender, false);
  link.send(heartbeat(1n, 2n, 1));
  own = 'a'.repeat(16);
  assert.equal(link.send(heartbeat(1n, 2n, 2)), false);
  assert.deepEqual([sent, ends], [[heartbeat(1n, 2n, 1)], 1]);
});
