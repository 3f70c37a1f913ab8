/** Bound proposals and notices on the whole-message network. The Lab's tests cover whole failovers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import type { PeerNotice } from '../../../member/server/index.ts';
import { EntryKind, type Message } from '../../../raft/index.ts';
import { EventHash } from '../event-hash.ts';
import { EventQueue } from '../event-queue.ts';
import { noFaults } from '../fault-counts.ts';
import type { Machine } from './machine.ts';
import { drawNetwork } from './options.ts';
import { SimPeerNetwork } from './peer-network.ts';
import { SimNetwork } from './sim-network.ts';

const PEERS = [1n, 2n].map((id) => ({ id, peerUrls: [`http://m${id}`] }));
const ENTRIES = [{ kind: EntryKind.NORMAL, data: Uint8Array.of(7) }];
const BOUND: Message = { kind: 'propose', from: 1n, to: 2n, entries: ENTRIES, boundTerm: 5 };
const NOTICE: PeerNotice = { kind: 'leader-lost', from: 1n, to: 2n, term: 5, lastIndex: 9, lastTerm: 5 };

function twoMachines() {
  const queue = new EventQueue(new EventHash());
  const prng = new Prng(1);
  const network = new SimNetwork({
    queue,
    prng,
    counts: noFaults(),
    options: drawNetwork(prng),
    fail: assert.fail,
  });
  network.heal();
  for (const { peerUrls } of PEERS) network.addName(peerUrls[0]!, network.addAddress());
  const received: (Message | PeerNotice)[] = [];
  const start = (address: number, { hasFailover = true } = {}): SimPeerNetwork => {
    const machine: Machine = {
      address,
      whenAwake: (_label, fn) => fn(),
      later: (ms, label, fn) => queue.after(ms, label, fn),
      localTime: () => queue.now,
    };
    const memberId = PEERS[address]!.id;
    const self = {
      clusterId: 1n,
      memberId,
      remotes: [],
      etcdVersion: () => '',
    };
    const end = new SimPeerNetwork(network, machine, self, () => {});
    const keep = (each: Message | PeerNotice): void => void received.push(each);
    end.setPeers(PEERS);
    end.start({
      receive: keep,
      beginSnapshot: () => undefined,
      unreachable: () => {},
      removed: () => {},
      failover: hasFailover
        ? {
            priority: 1,
            notice: keep,
            refused: () => {},
            rerouted: () => {},
            reopened: () => {},
            heartbeatMs: 100,
            dueFrom: () => 'nothing',
          }
        : undefined,
    });
    return end;
  };
  const deliver = (): readonly (Message | PeerNotice)[] => {
    while (queue.step());
    return received;
  };
  return { start, deliver };
}

function sendBoth(sender: SimPeerNetwork): void {
  sender.send(BOUND);
  sender.failover!.notify(NOTICE);
}

test('a bound proposal arrives with its term, and a notice arrives too', () => {
  const { start, deliver } = twoMachines();
  start(1);
  sendBoth(start(0));
  assert.deepEqual(deliver(), [BOUND, NOTICE]);
});

test('neither reaches a later process that does not know failover', () => {
  const { start, deliver } = twoMachines();
  const [sender, first] = [start(0), start(1)];
  sendBoth(sender);
  first.die(true);
  assert.equal(start(1, { hasFailover: false }).failover, undefined);
  assert.deepEqual(deliver(), []);
  assert.equal(sender.failover!.routeTo(2n), 'unbound');
});

test('proposals for a killed process wait until another one runs there', () => {
  const { start, deliver } = twoMachines();
  const sender = start(0);
  start(1).die(true);
  deliver();
  assert.equal(sender.failover!.routeTo(2n), 'wait');
  start(1);
  assert.equal(sender.failover!.routeTo(2n), 'bound');
});
