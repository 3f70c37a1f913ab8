import type { EventQueue } from '../../sim/index.ts';

/** A member's work at the end of an event-loop iteration belongs to the event that began the iteration. */
const LABELS: ReadonlySet<string | undefined> = new Set(['turn', 'wrapper']);

/** True if the next event belongs to the one that has just happened. */
export function isFollowedUp(queue: EventQueue): boolean {
  return queue.nextTime === queue.now && LABELS.has(queue.nextLabel);
}
