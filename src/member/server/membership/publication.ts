/**
 * A starting member publishes its name and client URLs through the log. Once it has applied that entry, it has
 * everything that was committed before it started and begins to serve.
 */
import { NOBODY, type RaftNode } from '../../../raft/index.ts';
import { MemberAttributes, RequestKind } from '../../../rpc/wire/index.ts';
import type { MemberParts } from '../member-parts.ts';
import type { Proposals } from '../proposals.ts';

export interface PublicationParts extends Pick<MemberParts, 'node' | 'log' | 'machine' | 'incarnation'> {
  readonly proposals: Proposals;
  /** Schedules the queued proposals. */
  schedule(): void;
}

/** A restored log begins after the entries that add the initial members, which are the only ones of term 1. */
export function beginsRestored(node: RaftNode): boolean {
  return node.termAt(node.firstIndex - 1) === 1;
}

export class Publication {
  readonly #parts: PublicationParts;
  readonly #memberId: bigint;
  readonly #attributes: Uint8Array;
  #isDone = false;
  #isGivenUp = false;
  #isUnderWay = false;
  /** True if the member had already been published when this run began. */
  #wasKnown = false;
  #onDone: (() => void) | undefined;
  #awaitsEntry = false;

  constructor(attributes: MemberAttributes, parts: PublicationParts) {
    this.#parts = parts;
    this.#memberId = attributes.memberId;
    this.#attributes = MemberAttributes.toBytes(attributes);
    parts.incarnation?.peers.onVetting(() => this.noteLeader());
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  /** Resolves once the publication is applied. */
  done(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDone = resolve;
    });
  }

  /** A restored member first makes an entry of its leader durable. After a crash it would otherwise take its peers for the old cluster. */
  noteLeader(): void {
    const { node, log, incarnation, schedule } = this.#parts;
    if (node.leader === NOBODY || this.#isDone) return;
    this.#awaitsEntry = incarnation !== undefined && beginsRestored(node) && log.term(log.lastIndex()) === 1;
    if (this.#awaitsEntry || this.#awaitsComparison()) return;
    this.begin();
    schedule();
  }

  #awaitsComparison(): boolean {
    const { node, incarnation } = this.#parts;
    const unconfirmed = incarnation?.peers.unconfirmed ?? [];
    return node.role === 'leader' ? unconfirmed.length > 0 : unconfirmed.includes(node.leader);
  }

  /** A write to the log has become durable. */
  noteDurable(): void {
    if (this.#awaitsEntry) this.noteLeader();
  }

  /** True if the state holds published attributes for this member's id. */
  #isKnown(): boolean {
    return (this.#parts.machine.cluster.get(this.#memberId)?.clientUrls.length ?? 0) > 0;
  }

  /** Queues the request and retries whenever it fails. The limits on client requests do not apply to it. */
  begin(): void {
    if (this.#isDone || this.#isUnderWay || this.#isGivenUp) return;
    this.#isUnderWay = true;
    this.#wasKnown ||= this.#isKnown();
    const { length } = this.#attributes;
    this.#parts.proposals.add(RequestKind.MEMBER_ATTRIBUTES, this.#attributes, 0, length, {
      reply: () => this.#end(),
      finish: () => {
        this.#isUnderWay = false;
        this.begin();
      },
    });
  }

  /** A snapshot was installed. It may contain the publication, whose entry is then never applied here. */
  noteInstalled(): void {
    if (this.#isUnderWay && !this.#wasKnown && this.#isKnown()) this.#end();
  }

  #end(): void {
    this.#isDone = true;
    this.#onDone?.();
    this.#onDone = undefined;
  }

  /** Stops retrying, because the member is stopping. */
  giveUp(): void {
    this.#isGivenUp = true;
  }
}
