import type { EventQueue } from '../event-queue.ts';
import type { SimHost } from '../sim-host.ts';

/** Lets the machine's process run for a twentieth of each period, while `lasts` returns true. */
export function starve(queue: EventQueue, host: SimHost, periodMs: number, lasts: () => boolean): void {
  if (!lasts()) return;
  host.pause(0.95 * periodMs);
  queue.after(periodMs, 'starve', () => starve(queue, host, periodMs, lasts));
}
