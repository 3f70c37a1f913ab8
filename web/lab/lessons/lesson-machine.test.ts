/** The machine against the engine, with a port that plays at once instead of frame by frame. */
import assert from 'node:assert/strict';
import { LabRun, type LabScript, type LabView, type Place } from '../../../src/simulation/lab/index.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { neighbour, placeOf as placeIn, viewAtPlace } from '../session/places.ts';
import { COURSES, LESSON_IDS, placeOf } from './courses.ts';
import {
  type Bookmark,
  LessonMachine,
  type LessonPhase,
  type LessonPort,
  type LessonState,
} from './lesson-machine.ts';
import { rehearse } from './rehearse.ts';

/** A session without a screen. `settle` plays as long as a lesson wants it played. */
class Player implements LessonPort {
  run!: LabRun;
  shown!: LabView;
  #playing = false;
  #pauseWhen: ((view: LabView) => boolean) | null = null;

  view(): LabView {
    return this.shown;
  }
  async act(action: Parameters<LabRun['act']>[0]): Promise<void> {
    await this.run.act(action);
    this.shown = this.run.view();
  }
  play(): void {
    this.#playing = true;
  }
  pause(): void {
    this.#playing = false;
  }
  rush(): Promise<void> {
    return this.settle();
  }
  setSpeed(speed: number): void {
    assert.ok(speed > 0);
  }
  setPauseWhen(predicate: ((view: LabView) => boolean) | null): void {
    this.#pauseWhen = predicate;
  }
  beginCard({ event }: Place): void {
    assert.ok(event <= this.run.eventCount);
  }
  placeOf(view: LabView): Place {
    return placeIn(this.run, view);
  }
  showPlace(place: Place): void {
    this.shown = viewAtPlace(this.run, place);
  }
  script(): LabScript {
    return this.run.script();
  }
  async load({ script, event }: Bookmark): Promise<void> {
    this.run = await LabRun.create(script);
    await this.run.runUntil({ event });
    this.shown = this.run.view();
  }
  point(member: number, entry: number): void {
    assert.ok(member >= 0 && entry >= 0);
  }
  prepare(lesson: string): ReturnType<LessonPort['prepare']> {
    const { course, index } = placeOf(lesson)!;
    return rehearse(course, index);
  }
  /** Every step of what is there already, then new events. */
  async settle(): Promise<void> {
    for (let step = 0; this.#playing && step < 20_000; step++) {
      if (neighbour(this.run, this.shown, 1) === undefined) await this.run.step();
      this.shown = neighbour(this.run, this.shown, 1)!;
      if (this.#pauseWhen?.(this.shown) === true) this.#playing = false;
    }
  }
}

function machineOf(player: Player): { machine: LessonMachine; phases: LessonPhase[] } {
  const phases: LessonPhase[] = [];
  return { machine: new LessonMachine(player, ({ phase }) => phases.push(phase)), phases };
}

test('one key walks through every card and every opening question', async () => {
  const player = new Player();
  const { machine } = machineOf(player);
  await machine.start(LESSON_IDS[0]!);
  const walked: string[] = [];
  const stops = COURSES.flatMap(({ lessons }) => lessons).flatMap(({ id, cards }) => [
    `${id}.${cards[0]!.id} ready`,
    ...cards.map((card) => `${id}.${card.id} explained`),
  ]);
  for (const _ of stops) {
    walked.push(`${machine.state.lesson}.${machine.card!.id} ${machine.state.phase}`);
    await machine.forward();
    await player.settle();
  }
  assert.deepEqual(walked, stops);
  assert.equal(machine.state.lesson, '');
});

test('advancing before a card has completed still moves on by one card', async () => {
  const player = new Player();
  const { machine } = machineOf(player);
  await machine.start('write');
  await Promise.all([machine.forward(), machine.forward(), machine.forward()]);
  await player.settle();
  assert.equal(machine.card!.id, 'send');
  assert.equal(machine.state.phase, 'explained');
});

test('going back shows every stop as it was, and going on from there repeats the same run', async () => {
  const player = new Player();
  const { machine } = machineOf(player);
  await machine.start('write');
  const stops: [LabView, LessonState][] = [[player.view(), machine.state]];
  // The walk includes the question and the first card of the next step.
  const presses = machine.lesson!.cards.length + 2;
  for (let press = 0; press < presses; press++) {
    await machine.forward();
    await player.settle();
    stops.push([player.view(), machine.state]);
  }
  const { eventCount } = player.run;
  for (let at = stops.length - 2; at >= 0; at--) {
    machine.backward();
    assert.deepEqual([player.view(), machine.state], stops[at]);
  }
  assert.equal(machine.canGoBack, false);
  for (const stop of stops.slice(1)) {
    await machine.forward();
    await player.settle();
    assert.deepEqual([player.view(), machine.state], stop);
  }
  assert.equal(player.run.eventCount, eventCount);
});

test('free play leaves a card and comes back to it, with the run as it was', async () => {
  const player = new Player();
  const { machine, phases } = machineOf(player);
  await machine.start('crash');
  await machine.forward();
  await player.settle();
  const { hash, event } = player.view();
  const before = machine.state;
  machine.freePlay();
  await player.act({ kind: 'heal-all' });
  await player.act({ kind: 'crash', member: 2, losesUnsynced: false });
  await player.run.runUntil({ ms: player.run.timeMs + 3000 });
  assert.notEqual(player.run.hash, hash);
  await machine.back();
  assert.deepEqual(machine.state, before);
  assert.equal(player.view().hash, hash);
  assert.equal(player.view().event, event);
  assert.ok(phases.includes('free'));
  await machine.forward();
  await player.settle();
  assert.equal(machine.card!.id, 'down');
});

test('a card that does not happen in time says so, and can be waited for', async () => {
  const player = new Player();
  const { machine } = machineOf(player);
  await machine.start('write');
  // Longer than the card waits.
  for (const { id, role } of player.view().members) {
    if (role !== 'leader') await player.act({ kind: 'slow-disk', member: id, writeMs: 6000 });
  }
  for (let press = 0; press < 4; press++) {
    await machine.forward();
    await player.settle();
  }
  assert.equal(machine.card!.id, 'copy');
  assert.equal(machine.state.phase, 'overdue');
  await machine.forward();
  await player.settle();
  assert.equal(machine.state.phase, 'explained');
});

test('a lesson chosen while another one is being prepared is the one that begins', async () => {
  const player = new Player();
  const { machine } = machineOf(player);
  const first = machine.start('partition');
  const second = machine.start('election');
  await Promise.all([first, second]);
  assert.equal(machine.state.lesson, 'election');
  assert.equal(machine.state.phase, 'ready');
  assert.deepEqual(
    player.view().members.map(({ lastIndex }) => lastIndex),
    [5, 5, 5, 5, 5],
  );
});
