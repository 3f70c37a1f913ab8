/**
 * A starting member publishes its name and client URLs through the log. Once it has applied that entry, it has
 * everything that was committed before it started and begins to serve.
 */
import { MemberAttributes, RequestKind } from '../../wire/index.js';
import type { Proposals } from '../proposals.js';

export class Publication {
  readonly #proposals: Proposals;
  readonly #attributes: Uint8Array;
  #isDone = false;
  #isGivenUp = false;
  #isUnderWay = false;
  /** True if the member had already been published when this run began. */
  #wasKnown = false;
  #onDone: (() => void) | undefined;
  readonly #isKnown: () => boolean;

  /** `isKnown` returns whether the state holds published attributes for this member's id. */
  constructor(proposals: Proposals, attributes: MemberAttributes, isKnown: () => boolean) {
    this.#proposals = proposals;
    this.#isKnown = isKnown;
    this.#attributes = MemberAttributes.toBytes(attributes);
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

  /** Queues the request and retries whenever it fails. The limits on client requests do not apply to it. */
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
