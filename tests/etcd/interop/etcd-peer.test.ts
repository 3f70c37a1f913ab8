/**
 * Real etcd in a cluster of two, whose other member is nothing but our network and a voter that agrees to everything: etcd
 * leads, replicates and reads with it.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, test } from 'node:test';
import { decodeUtf8 } from '../../../src/base/stdx/index.ts';
import {
  openEtcdPeerNetwork,
  type PeerNetworkParts,
  type ServedPeerNetwork,
} from '../../../src/host/embed/peer-network.ts';
import type { AppendMessage, Message } from '../../../src/raft/index.ts';
import { computeClusterId, computeMemberId } from '../../../src/store/membership/index.ts';
import { type MemberOptions, peerTls, SocketMember } from '../../support/fixtures/peer/socket-member.ts';
import {
  freePort,
  get,
  MemberProcess,
  put,
  RawClient,
  skipWithoutServer,
} from '../../support/harness/index.ts';

const TOKEN = 'etcd-cluster';
const skip = skipWithoutServer('etcd');
const closing: (() => Promise<unknown>)[] = [];
after(async () => {
  for (const close of closing) await close();
});

const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();

/** Votes for every candidate, and keeps every message. */
class AgreeingMember extends SocketMember {
  override receive(message: Message): void {
    const response = answerTo(message);
    if (response !== undefined) this.network.send(response);
    super.receive(message);
  }

  get appends(): readonly AppendMessage[] {
    return this.received.filter((message) => message.kind === 'append');
  }
}

function answerTo(message: Message): Message | undefined {
  const ends = { from: message.to, to: message.from };
  switch (message.kind) {
    case 'vote':
    case 'pre-vote': {
      const { term } = message;
      return {
        kind: `${message.kind}-response`,
        ...ends,
        term,
        reject: false,
        commitIndex: 0,
        commitTerm: 0,
      };
    }
    case 'append': {
      const index = message.prevIndex + message.entries.length;
      const { term } = message;
      return { kind: 'append-response', ...ends, term, index, reject: false, hintIndex: 0, hintTerm: 0 };
    }
    case 'heartbeat':
      return { ...message, kind: 'heartbeat-response', ...ends };
    default:
      return undefined;
  }
}

async function leadsAndReads(options: MemberOptions, flags: readonly string[]): Promise<void> {
  const peers = options.tls !== undefined;
  const scheme = peers ? 'https' : 'http';
  const [peerPort, port] = [await freePort(), await freePort()];
  const etcdUrl = `${scheme}://127.0.0.1:${peerPort}`;
  const url = `${scheme}://127.0.0.1:${port}`;
  const id = computeMemberId(sha1, [url], TOKEN);
  const etcdId = computeMemberId(sha1, [etcdUrl], TOKEN);
  const clusterId = computeClusterId(sha1, [id, etcdId]);
  const open = (parts: PeerNetworkParts): ServedPeerNetwork =>
    openEtcdPeerNetwork({ ...parts, version: () => '3.5.30' });
  const member = new AgreeingMember(id, port, open, { ...options, clusterId });
  closing.push(() => member.close());
  await member.open([{ id: etcdId, url: etcdUrl }]);
  const initialCluster = `m1=${etcdUrl},other=${url}`;
  const etcd = await MemberProcess.launch('etcd', { peerPort, initialCluster, flags, tls: { peers } });
  closing.push(() => etcd.kill9());
  const client = new RawClient(etcd.endpoint);
  closing.push(async () => client.close());
  const value = 'v'.repeat(100_000);
  for (let i = 0; i < 50; i++) await put(client, `key${i}`, value);
  // Read by a quorum: the leader asks in its heartbeats.
  assert.equal(await get(client, 'key49'), value);
  const entries = member.appends.flatMap((message) => message.entries);
  const texts = entries.map(({ data }) => decodeUtf8(data, 0, data.length));
  const missing = Array.from({ length: 50 }, (_, i) => `key${i}`).filter(
    (key) => !texts.some((text) => text.includes(key)),
  );
  assert.deepEqual(missing, []);
  assert.notEqual(member.network.connectedSince(etcdId), undefined);
}

test('etcd leads with a member that speaks its protocol, writes and reads', { skip }, () =>
  leadsAndReads({}, []),
);

test('the same by TLS, with certificates on both sides', { skip }, async () => {
  const { files, flags } = await peerTls();
  await leadsAndReads({ tls: files }, flags);
});
