import type { Recorder } from '../record/recorder.js';
import type { LabEvent } from '../view/event-view.js';
import { formatLabTrace } from '../view/failover-event.js';
import { traceValues } from '../view/trace-values.js';

/** An event of a run, with the core's trace formatted as text. */
export function eventView({ history, directory }: Recorder, event: number): LabEvent {
  const { timeMs, event: number } = history.viewAt(event);
  const { traces, moments: _, ...record } = history.recordAt(event);
  const lines = traces.map(({ member, event: traced }) => ({
    member,
    term: traced.term,
    kind: traced.kind,
    text: directory.named(formatLabTrace(traced)),
    values: traceValues(traced, directory),
  }));
  return { event: number, timeMs, ...record, lines };
}
