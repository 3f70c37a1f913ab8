/**
 * Checks the peer network's guarantees. Every lost message must be reported, because raft assumes that the
 * rest arrived. No message may be delivered from a removed member, or to the wrong member.
 */
import type { Message, NodeId } from '../../../raft/index.ts';
import { demand } from '../violation.ts';

/** These may be forwarded on behalf of another member. */
const PASSED_ON: readonly Message['kind'][] = ['propose', 'read-index', 'transfer-leader'];

interface SentMessage {
  readonly kind: Message['kind'];
  readonly mark: number;
  readonly sentAt: number;
}

/** Differs between any two messages of a kind that matter. */
export function markOf(message: Message): number {
  switch (message.kind) {
    case 'append':
      return message.prevIndex + message.entries.length / 1024;
    case 'append-response':
      return message.index;
    case 'heartbeat':
      return message.commit;
    default:
      return 0;
  }
}

export class Deliveries {
  /** By sender and receiver: messages that have neither arrived nor been reported. */
  readonly #open = new Map<NodeId, Map<NodeId, SentMessage[]>>();

  sent(message: Message, now: number): void {
    if (PASSED_ON.includes(message.kind)) return;
    let byReceiver = this.#open.get(message.from);
    if (byReceiver === undefined) this.#open.set(message.from, (byReceiver = new Map()));
    let messages = byReceiver.get(message.to);
    if (messages === undefined) byReceiver.set(message.to, (messages = []));
    messages.push({ kind: message.kind, mark: markOf(message), sentAt: now });
  }

  /** `removed` holds the members that the receiver knows to be removed. */
  received(message: Message, self: NodeId, removed: ReadonlySet<NodeId>): void {
    const { from, to, kind } = message;
    demand(to === self, () => `${self.toString(16)} was given a message for ${to.toString(16)}`);
    demand(!removed.has(from), () => `${to.toString(16)} was given a message of a removed member`);
    const messages = this.#open.get(from)?.get(to);
    if (messages === undefined) return;
    const mark = markOf(message);
    const at = messages.findIndex((each) => each.kind === kind && each.mark === mark);
    if (at >= 0) messages.splice(at, 1);
    if (message.kind !== 'append') return;
    // An append carries the commit index, so earlier ones that carried nothing else may have been skipped.
    const others = messages.filter((each) => each.kind !== kind || each.mark !== message.prevIndex);
    if (others.length < messages.length) messages.splice(0, messages.length, ...others);
  }

  /** Records that lost messages to the peer were reported to the sender. */
  reported(from: NodeId, to: NodeId): void {
    this.#open.get(from)?.delete(to);
  }

  /** Records that a member begins to receive. A real one holds its connections until then, but a simulated one drops what is posted. */
  started(to: NodeId): void {
    for (const byReceiver of this.#open.values()) byReceiver.delete(to);
  }

  /** Records that the sender's process has exited. */
  forget(from: NodeId): void {
    this.#open.delete(from);
  }

  /**
   * `members` must be alive, and connected for long enough to know the outcome of everything sent before
   * `before`.
   */
  check(members: readonly NodeId[], before: number): void {
    for (const from of members) {
      for (const to of members) {
        const lost = this.#open
          .get(from)
          ?.get(to)
          ?.find(({ sentAt }) => sentAt < before);
        demand(
          lost === undefined,
          () =>
            `the ${lost!.kind} that ${from.toString(16)} sent ${to.toString(16)} at ${lost!.sentAt.toFixed(1)} was lost without a word`,
          () => ({ members: [from, to] }),
        );
      }
    }
  }
}
