/** Tracks incoming and outgoing snapshots. */
import type { SnapshotMessage } from '../../../raft/index.ts';
import type { PeerReceiver, SnapshotReader, SnapshotWriter } from '../../server/index.ts';
import { idOf, type Members, messageRefusal, refusal, wrongMethod } from './admission.ts';
import { VIA_HEADER } from './detour/relayed-requests.ts';
import type { DeadRoute } from './detour/route-keeper.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import type { IncomingRequest, Respond } from './incoming-request.ts';
import { IncomingSnapshot, type IncomingSnapshotOwner } from './incoming-snapshot.ts';
import { OutgoingSnapshot } from './outgoing-snapshot.ts';

interface Transfer {
  readonly relay: bigint | undefined;
  readonly began: number;
}

export class SnapshotTransfers implements IncomingSnapshotOwner {
  readonly #env: EtcdPeerEnvironment;
  readonly #members: Members;
  readonly #outgoing = new Map<OutgoingSnapshot, Transfer>();
  readonly #incoming = new Map<IncomingSnapshot, Transfer>();
  #receiver: PeerReceiver | undefined;

  constructor(env: EtcdPeerEnvironment, members: Members) {
    this.#env = env;
    this.#members = members;
  }

  start(receiver: PeerReceiver): void {
    this.#receiver = receiver;
  }

  /** Sends a snapshot. `url` is undefined if the peer's address is unknown. */
  send(
    message: SnapshotMessage,
    body: SnapshotReader,
    { url, relay }: { readonly url: string | undefined; readonly relay: bigint | undefined },
    done: (ok: boolean) => void,
  ): void {
    const { clock, log } = this.#env;
    const counters = this.#env.counters.of(message.to);
    counters.sentSnapshots.underWay++;
    if (url === undefined) {
      counters.noteSnapshotSent(false, 0, 0);
      body.close();
      clock.defer(() => done(false));
      return;
    }
    const began = clock.now();
    const snapshot: OutgoingSnapshot = new OutgoingSnapshot(message, body, url, this.#env, (ok, reason) => {
      this.#outgoing.delete(snapshot);
      counters.noteSnapshotSent(ok, snapshot.sentBytes, clock.now() - began);
      if (!ok) {
        log.warn(`snapshot to ${message.to}: ${reason}`, 'failed to send a snapshot', {
          'remote-peer-id': message.to,
          'snapshot-index': message.snapshot.index,
          error: reason,
        });
      }
      done(ok);
    });
    this.#outgoing.set(snapshot, { relay, began });
  }

  /** POST `/raft/snapshot` */
  serve(request: IncomingRequest, respond: Respond): void {
    if (request.method !== 'POST') return respond(wrongMethod(this.#env, 'POST'));
    const denial = messageRefusal(this.#env, this.#members, request);
    const from = idOf(request.header('x-server-from'));
    if (denial !== undefined || from === undefined) {
      return respond(denial ?? refusal(this.#env, 400, 'invalid from'));
    }
    this.#env.counters.of(from).receivedSnapshots.underWay++;
    const snapshot = new IncomingSnapshot(from, request, respond, this.#env, this);
    this.#incoming.set(snapshot, { relay: idOf(request.header(VIA_HEADER)), began: snapshot.began });
  }

  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined {
    return this.#receiver?.beginSnapshot(message);
  }

  onEnd(snapshot: IncomingSnapshot, ok: boolean): void {
    this.#incoming.delete(snapshot);
    const tookMs = this.#env.clock.now() - snapshot.began;
    this.#env.counters.of(snapshot.from).noteSnapshotReceived(ok, snapshot.receivedBytes, tookMs);
  }

  /** Ends the transfers to and from a peer on a route that has broken, so that the next can begin on the new one. */
  endOn(peer: bigint, route: DeadRoute): void {
    const reason = 'the route to the peer has broken';
    const isOnRoute = ({ relay, began }: Transfer): boolean =>
      relay === route.relay && began <= route.usedUntil;
    for (const [snapshot, transfer] of [...this.#outgoing])
      if (snapshot.peer === peer && isOnRoute(transfer)) snapshot.cancel(reason);
    for (const [snapshot, transfer] of [...this.#incoming])
      if (snapshot.from === peer && isOnRoute(transfer)) snapshot.end(503, reason);
  }

  endRemoved(): void {
    for (const snapshot of [...this.#outgoing.keys()]) {
      if (this.#members.isRemoved(snapshot.peer)) snapshot.cancel('the peer was removed');
    }
    for (const snapshot of [...this.#incoming.keys()]) {
      if (this.#members.isRemoved(snapshot.from)) snapshot.end(403, 'the peer was removed');
    }
  }

  stop(): void {
    this.#receiver = undefined;
    for (const snapshot of [...this.#outgoing.keys()]) snapshot.cancel('the member is stopped');
    for (const snapshot of [...this.#incoming.keys()]) snapshot.end(503, 'the member is stopped');
  }
}
