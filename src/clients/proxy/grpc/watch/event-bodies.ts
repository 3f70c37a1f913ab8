/**
 * The events that wait for callers to read them. Callers with different tokens, or at different revisions, get an event from
 * the member separately, so equal ones are found by their content.
 */
import { equalBytes } from '../../../../base/stdx/index.ts';
import { SharedPiece } from '../../../../rpc/transport/index.ts';
import type { WatchMessage } from './watch-message.ts';

export class EventBodies {
  readonly #held = new Map<string, SharedPiece>();

  /** Returns the message's events as a piece that any number of callers can be sent. */
  of(message: WatchMessage): SharedPiece {
    message.sharedBody ??= this.#find(message.body, `${message.lastRevision} ${message.body.length}`);
    return message.sharedBody;
  }

  #find(body: Uint8Array, name: string): SharedPiece {
    const held = this.#held.get(name);
    if (held !== undefined && equalBytes(held.bytes, body)) return held;
    const piece = new SharedPiece(body, (isHeld) => {
      if (isHeld) this.#held.set(name, piece);
      else if (this.#held.get(name) === piece) this.#held.delete(name);
    });
    return piece;
  }
}
