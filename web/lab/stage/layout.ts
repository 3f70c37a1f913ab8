/**
 * Where each member stands, and how it gets there: when the network is cut in groups they move apart, and back together
 * when it heals.
 */
import { type Accessor, createEffect, createMemo, createSignal, untrack } from 'solid-js';
import { reducedMotion } from '../../kit/theme.ts';
import { between, type Size } from './geometry.ts';
import { type Standing, standingOf } from './standing.ts';

const MOVE_MS = 500;

/** The places as they are just now: on the way, while members move. */
export function createStanding(
  groups: Accessor<readonly (readonly number[])[]>,
  size: Accessor<Size>,
): Accessor<Standing> {
  const goal = createMemo(() => standingOf(groups(), size()));
  const [shown, setShown] = createSignal(untrack(goal));
  createEffect(groups, () => {
    const from = untrack(shown).points;
    const startedAt = performance.now();
    let frame = 0;
    const move = (time: number): void => {
      const part = reducedMotion() ? 1 : Math.min(1, Math.max(0, (time - startedAt) / MOVE_MS));
      const eased = 1 - (1 - part) ** 3;
      const to = goal();
      const points = new Map(
        [...to.points].map(([id, point]) => [id, between(from.get(id) ?? point, point, eased)]),
      );
      setShown({ points, rooms: to.rooms });
      if (part < 1) frame = requestAnimationFrame(move);
    };
    untrack(() => move(startedAt));
    return () => cancelAnimationFrame(frame);
  });
  // Another size of the page needs no journey.
  createEffect(size, () => void setShown(untrack(goal)), { defer: true });
  return shown;
}
