/**
 * A member that starts announces its name and client URLs to the cluster, through the log. When it has applied that, it
 * knows all that was committed before it started, and serves.
 */
import { MemberAttributes, RequestKind } from '../../wire/index.js';
import type { Proposals } from '../proposals.js';

export class Publication {
  readonly #proposals: Proposals;
  readonly #attributes: Uint8Array;
  #isDone = false;
  #isGivenUp = false;
  #isUnderWay = false;
  /** The cluster had heard of the member before, when it began. */
  #wasKnown = false;
  #onDone: (() => void) | undefined;
  readonly #isKnown: () => boolean;

  /** `isKnown`: the state has an announcement of this member's id. */
  constructor(proposals: Proposals, attributes: MemberAttributes, isKnown: () => boolean) {
    this.#proposals = proposals;
    this.#isKnown = isKnown;
    this.#attributes = MemberAttributes.toBytes(attributes);
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  /** Resolves once it is applied. */
  done(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDone = resolve;
    });
  }

  /** Queues the request, and again whenever it fails. Not a client's request: what limits those must not keep it away. */
  begin(): void {
    if (this.#isDone || this.#isUnderWay || this.#isGivenUp) return;
    this.#isUnderWay = true;
    this.#wasKnown ||= this.#isKnown();
    const { length } = this.#attributes;
    this.#proposals.add(RequestKind.MEMBER_ATTRIBUTES, this.#attributes, 0, length, {
      reply: () => this.#end(),
      finish: () => {
        this.#isUnderWay = false;
        this.begin();
      },
    });
  }

  /** A state took the place of this member's own: the announcement may be in it, and will not be applied then. */
  noteInstalled(): void {
    if (this.#isUnderWay && !this.#wasKnown && this.#isKnown()) this.#end();
  }

  #end(): void {
    this.#isDone = true;
    this.#onDone?.();
    this.#onDone = undefined;
  }

  /** The member stops: it need not become ready any more. */
  giveUp(): void {
    this.#isGivenUp = true;
  }
}
