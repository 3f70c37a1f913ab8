/** Tracks incoming and outgoing snapshots. */

import type { SnapshotMessage } from '../../../raft/index.js';
import type { StreamCall } from '../../../rpc/transport/index.js';
import { Status } from '../../../rpc/transport/index.js';
import type { PeerReceiver, SnapshotReader, SnapshotWriter } from '../../server/index.js';
import type { PeerEnvironment } from './environment.js';
import { REMOVED } from './handshake.js';
import { admit, type InboundOwner } from './inbound-streams.js';
import { IncomingSnapshot, type IncomingSnapshotOwner } from './incoming-snapshot.js';
import { OutgoingSnapshot } from './outgoing-snapshot.js';

export class SnapshotTransfers implements IncomingSnapshotOwner {
  readonly #env: PeerEnvironment;
  readonly #owner: InboundOwner;
  readonly #outgoing = new Set<OutgoingSnapshot>();
  readonly #incoming = new Set<IncomingSnapshot>();
  #receiver: PeerReceiver | undefined;

  constructor(env: PeerEnvironment, owner: InboundOwner) {
    this.#env = env;
    this.#owner = owner;
  }

  start(receiver: PeerReceiver): void {
    this.#receiver = receiver;
  }

  /** Sends one; `url` is undefined if the peer's address is unknown. */
  send(
    message: SnapshotMessage,
    body: SnapshotReader,
    url: string | undefined,
    done: (ok: boolean) => void,
  ): void {
    const counters = this.#env.counters.of(message.to);
    counters.sentSnapshots.underWay++;
    const wire = url === undefined ? undefined : this.#env.connect(url);
    if (url === undefined || wire === undefined) {
      counters.noteSnapshotSent(false, 0, 0);
      body.close();
      this.#env.clock.defer(() => done(false));
      return;
    }
    const began = this.#env.clock.now();
    const snapshot: OutgoingSnapshot = new OutgoingSnapshot(
      message,
      body,
      wire,
      url,
      this.#env,
      (ok, reason) => {
        this.#outgoing.delete(snapshot);
        counters.noteSnapshotSent(ok, snapshot.sentBytes, this.#env.clock.now() - began);
        if (!ok) {
          this.#env.log.warn(`snapshot to ${message.to}: ${reason}`, 'failed to send a snapshot', {
            'remote-peer-id': message.to,
            'snapshot-index': message.snapshot.index,
            error: reason,
          });
        }
        done(ok);
      },
    );
    this.#outgoing.add(snapshot);
  }

  /** A member begins to send one to us. */
  open(call: StreamCall): void {
    const owner = this.#receiver === undefined ? undefined : this.#owner;
    const greeting = admit(call, ['snapshot'], this.#env, owner);
    if (greeting === undefined) return;
    this.#env.counters.of(greeting.from).receivedSnapshots.underWay++;
    this.#incoming.add(new IncomingSnapshot(call, greeting, this.#env, this));
  }

  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined {
    return this.#receiver?.beginSnapshot(message);
  }

  onEnd(snapshot: IncomingSnapshot, ok: boolean): void {
    this.#incoming.delete(snapshot);
    const took = this.#env.clock.now() - snapshot.began;
    this.#env.counters.of(snapshot.from).noteSnapshotReceived(ok, snapshot.receivedBytes, took);
  }

  endRemoved(): void {
    for (const snapshot of [...this.#outgoing]) {
      if (this.#owner.isRemoved(snapshot.peer)) snapshot.cancel('the peer was removed');
    }
    for (const snapshot of [...this.#incoming]) {
      if (this.#owner.isRemoved(snapshot.from)) snapshot.end(REMOVED.code, REMOVED.text);
    }
  }

  stop(): void {
    this.#receiver = undefined;
    for (const snapshot of [...this.#outgoing]) snapshot.cancel('the member is stopped');
    for (const snapshot of [...this.#incoming]) snapshot.end(Status.UNAVAILABLE, 'the member is stopped');
  }
}
