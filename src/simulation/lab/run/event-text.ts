import type { Recorder } from '../record/recorder.ts';
import type { LabEvent } from '../view/event-view.ts';
import { formatLabTrace } from '../view/failover-event.ts';
import { traceValues } from '../view/trace-values.ts';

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
