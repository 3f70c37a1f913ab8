/** The forks in which the archive cannot tell a standby where production is. */
import type { History, State } from './model.ts';
import type { World } from './world.ts';

const descendsFrom = (history: History | undefined, ancestor: History): boolean =>
  history !== undefined && (history === ancestor || descendsFrom(history.parent, ancestor));

/** True if a standby that reports a fork may remain at this state. */
export function isUndecidable(
  { model, plan, hasLateWrite }: World,
  production: History,
  state: State | undefined,
): boolean {
  const hasCopy = model.histories.some((each) => each.origin === 'copied' && !descendsFrom(production, each));
  // The standby stops where a copy and its original part, if neither has shown itself to be the original.
  if (state === undefined || (hasCopy && production.has(state))) return hasCopy;
  if (hasLateWrite && descendsFrom(production, state.owner)) return true;
  const hasState = (history: History): boolean => history !== production && history.has(state);
  // A living parent writes within ten intervals of a child's start.
  const responseMs = 15 * plan.settings.intervalMs;
  return model.histories.some((child) => {
    const { parent, origin, beganAt } = child;
    if (parent === undefined || descendsFrom(production, child)) return false;
    // Nothing tells a copy of the disks from the original.
    if (origin === 'copied')
      return model.histories.some((each) => descendsFrom(child, each) && hasState(each));
    // Nor does anything tell a clone from a successor if their parent was lost before it could respond.
    const hasResponded = parent.lastPutAt > beganAt + responseMs;
    return parent !== production && !hasResponded && (hasState(child) || hasState(parent));
  });
}
