/** Tracks incoming and outgoing snapshots. */
import type { SnapshotMessage } from '../../raft/index.js';
import type { PeerReceiver, SnapshotReader, SnapshotWriter } from '../../server/index.js';
import { noteEnd } from '../peer-counters.js';
import { idOf, type Members, messageRefusal, refusal, wrongMethod } from './admission.js';
import type { EtcdPeerEnvironment } from './environment.js';
import type { IncomingRequest, Respond } from './incoming-request.js';
import { IncomingSnapshot, type IncomingSnapshotOwner } from './incoming-snapshot.js';
import { OutgoingSnapshot } from './outgoing-snapshot.js';

export class SnapshotTransfers implements IncomingSnapshotOwner {
  readonly #env: EtcdPeerEnvironment;
  readonly #members: Members;
  readonly #outgoing = new Set<OutgoingSnapshot>();
  readonly #incoming = new Set<IncomingSnapshot>();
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
    url: string | undefined,
    done: (ok: boolean) => void,
  ): void {
    const { clock, log } = this.#env;
    const counters = this.#env.counters.of(message.to).sentSnapshots;
    if (url === undefined) {
      counters.failed++;
      body.close();
      clock.defer(() => done(false));
      return;
    }
    const began = clock.now();
    counters.underWay++;
    const state = new OutgoingSnapshot(message, body, url, this.#env, (ok, reason) => {
      this.#outgoing.delete(state);
      noteEnd(counters, ok, clock.now() - began);
      if (!ok) {
        log.warn(`snapshot to ${message.to}: ${reason}`, 'failed to send a snapshot', {
          'remote-peer-id': message.to,
          'snapshot-index': message.snapshot.index,
          error: reason,
        });
      }
      done(ok);
    });
    this.#outgoing.add(state);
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
    this.#incoming.add(new IncomingSnapshot(from, request, respond, this.#env, this));
  }

  beginSnapshot(message: SnapshotMessage): SnapshotWriter | undefined {
    return this.#receiver?.beginSnapshot(message);
  }

  onEnd(state: IncomingSnapshot, ok: boolean): void {
    this.#incoming.delete(state);
    noteEnd(this.#env.counters.of(state.from).receivedSnapshots, ok, this.#env.clock.now() - state.began);
  }

  endRemoved(): void {
    for (const state of [...this.#outgoing]) {
      if (this.#members.isRemoved(state.peer)) state.cancel('the peer was removed');
    }
    for (const state of [...this.#incoming]) {
      if (this.#members.isRemoved(state.from)) state.end(403, 'the peer was removed');
    }
  }

  stop(): void {
    this.#receiver = undefined;
    for (const state of [...this.#outgoing]) state.cancel('the member is stopped');
    for (const state of [...this.#incoming]) state.end(503, 'the member is stopped');
  }
}
