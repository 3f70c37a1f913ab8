import assert from 'node:assert/strict';
import { test } from 'node:test';
import { heartbeat } from '../../../../tests/support/fixtures/peer/recorders.ts';
import { CONNECTION_CLOSED } from '../../../base/platform/index.ts';
import type { Message } from '../../../raft/index.ts';
import type { PeerNotice } from '../../server/index.ts';
import { PeerCounterTable } from '../peer-counters.ts';
import { INCARNATION_HEADER } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { EtcdLink, type LinkOwner } from './etcd-link.ts';
import { hasExtensions, REQUEST_FEATURES } from './features.ts';
import type { StreamSender } from './stream-sender.ts';

const [LISTED, ANNOUNCED] = ['http://listed:2380', 'http://announced:2380'];

function linkOf(differsFrom: (other: string | undefined) => boolean, onForeign = (): void => {}): EtcdLink {
  const owner: Partial<LinkOwner> = {
    urlsOf: () => [LISTED, ANNOUNCED],
    isVouchedFor: (_, url) => url === LISTED,
    onConnected: () => {},
    onUnreachable: () => {},
    onForeign,
  };
  return new EtcdLink(
    2n,
    {
      incarnation: { differsFrom },
      counters: new PeerCounterTable(),
      random: { bytes: () => new Uint8Array(16) },
    } as unknown as EtcdPeerEnvironment,
    owner as LinkOwner,
  );
}

test('an address that the peer has only announced is used until its stream ends', () => {
  const link = linkOf(() => false);
  link.onOpen(ANNOUNCED, () => undefined);
  assert.equal(link.url, ANNOUNCED);
  link.onLost(true, CONNECTION_CLOSED);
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
  link.onOpen(LISTED, (name) => (name === INCARNATION_HEADER ? 'b'.repeat(16) : undefined));
  link.attach({ kind: 'message', send: (message) => sent.push(message) > 0 } as StreamSender, false);
  link.send(heartbeat(1n, 2n, 1));
  own = 'a'.repeat(16);
  assert.equal(link.send(heartbeat(1n, 2n, 2)), false);
  assert.deepEqual([sent, ends], [[heartbeat(1n, 2n, 1)], 1]);
});

test('only a reader that announces detours gets notices, also after a rollback', () => {
  const link = linkOf(() => false);
  const envelope = { from: 1n, to: 2n, term: 1 };
  const notices: PeerNotice[] = [
    { kind: 'cpu-request', ...envelope },
    { kind: 'health', ...envelope, health: 'healthy', writeMs: 0, connectedVoters: 2, attempts: 0 },
    { kind: 'handover', ...envelope, reason: 'priority', transferee: 2n },
    { kind: 'lock-abandoned', ...envelope, key: Uint8Array.of(1), createRevision: 2 },
  ];
  const sentWith = (features: string): string[] => {
    const sent: string[] = [];
    const notify = ({ kind }: PeerNotice): void => void sent.push(kind);
    link.attach(
      { kind: 'message', notify, close() {} } as StreamSender,
      hasExtensions(() => features),
    );
    for (const notice of notices) link.notify(notice);
    return sent;
  };
  assert.deepEqual(sentWith(REQUEST_FEATURES), ['cpu-request', 'health', 'handover', 'lock-abandoned']);
  assert.deepEqual(sentWith('failover,priority,locks,shared-leaves,stalls'), [], 'release 0.9');
  assert.deepEqual(sentWith(''), [], 'etcd');
});
