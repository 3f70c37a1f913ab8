/** The part that all runs with a recorder share. */
import type { Recorder } from '../record/recorder.ts';
import type { LabEvent } from '../view/event-view.ts';
import type { LabView } from '../view/view.ts';
import { eventView } from './event-text.ts';
import type { RunGoal, RunHistory, RunStop, ViewableRun } from './viewable-run.ts';

export abstract class RecordedRun implements ViewableRun {
  protected readonly recorder: Recorder;

  protected constructor(recorder: Recorder) {
    this.recorder = recorder;
  }

  abstract readonly canAct: boolean;
  abstract get timeMs(): number;
  abstract get hash(): string;
  abstract runUntil(goal: RunGoal): Promise<RunStop>;

  get eventCount(): number {
    return this.recorder.history.last.event;
  }

  get firstEvent(): number {
    return this.recorder.history.first;
  }

  view(): LabView {
    return this.recorder.history.last;
  }

  viewAt(event: number): LabView {
    return this.recorder.history.viewAt(event);
  }

  momentsOf(event: number): readonly LabView[] {
    return event > this.eventCount || event < this.firstEvent
      ? []
      : this.recorder.history.recordAt(event).moments;
  }

  event(event: number): LabEvent {
    return eventView(this.recorder, event);
  }

  timeOfEvent(event: number): number {
    return this.viewAt(event).timeMs;
  }

  eventAt(ms: number): number {
    return this.recorder.history.eventAt(ms);
  }

  history(): RunHistory {
    const { history, messages } = this.recorder;
    const { spans, marks } = history;
    return { spans, marks, messages: messages.tracks, operations: history.last.operations };
  }

  /** The next event. False if nothing is left to happen. */
  async step(): Promise<boolean> {
    return (await this.runUntil({ events: 1 })) === 'event';
  }
}
