/** The views of an event: the moments on the way, if it has any, and its own view at last. */
import type { LabView, Place, ViewableRun } from '../../../src/simulation/lab/index.ts';

export function viewsOf(run: ViewableRun, event: number): readonly LabView[] {
  const moments = run.momentsOf(event);
  const own = run.viewAt(event);
  return moments.length === 0 ? [own] : [...moments, own];
}

export function placeOf(run: ViewableRun, view: LabView): Place {
  const step = viewsOf(run, view.event).indexOf(view);
  return { event: view.event, step: Math.max(0, step) };
}

export function isAtOrAfter(place: Place, other: Place): boolean {
  return place.event > other.event || (place.event === other.event && place.step >= other.step);
}

/** The view at a place; the nearest there is, if the run has forgotten it. */
export function viewAtPlace(run: ViewableRun, { event, step }: Place): LabView {
  const views = viewsOf(run, event);
  return views[Math.min(step, views.length - 1)]!;
}

/** The next view of the same event; undefined: the view is the event's own. */
export function nextWithin(run: ViewableRun, view: LabView): LabView | undefined {
  if (run.momentsOf(view.event).length === 0) return undefined;
  const views = viewsOf(run, view.event);
  const at = views.indexOf(view);
  return at < 0 ? undefined : views[at + 1];
}

/** One step on or back through what is there; undefined at either end. */
export function neighbour(run: ViewableRun, view: LabView, direction: 1 | -1): LabView | undefined {
  const views = viewsOf(run, view.event);
  const within = views[views.indexOf(view) + direction];
  if (within !== undefined) return within;
  const event = view.event + direction;
  if (event < run.firstEvent || event > run.eventCount) return undefined;
  return direction === 1 ? viewsOf(run, event)[0] : run.viewAt(event);
}
