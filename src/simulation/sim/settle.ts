/**
 * All pending promise callbacks must run between two events. Each pass through the microtask queue runs one
 * link of every promise chain, identically on every platform and without timers. The number of passes depends
 * on the kind of event. Anything left runs after a later event, again deterministically.
 */

/** Events that call back at once and set off hardly any promise: nearly all there are. */
const SHORT: ReadonlySet<string> = new Set(['timer', 'turn', 'message']);
/** A timer that ends a wait can resume about twenty functions. */
const SHORT_TURNS = 32;
/** A disk completion passes through a few dozen functions. */
const USUAL_TURNS = 256;
/** Reading a chunk of the log adds a link to the chain for every frame in it. */
const READ_TURNS = 5000;

/** `label` is the label of the event that just ran. */
export async function settle(label: string): Promise<void> {
  const turns = SHORT.has(label) ? SHORT_TURNS : label === 'read' ? READ_TURNS : USUAL_TURNS;
  for (let turn = 0; turn < turns; turn++) await undefined;
}
