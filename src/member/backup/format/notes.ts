/** Facts about a timeline that are in the names of objects, so that one listing gives them all. */
import { padded } from './names.ts';
import type { End } from './records.ts';

/** After the entry `index`, the times in the archive go from `from` to `to`. */
export interface ClockJump {
  readonly index: number;
  readonly from: number;
  readonly to: number;
  /** True if the member saw its clock step. Otherwise time may have passed, as it does during a restart. */
  readonly isStep: boolean;
  readonly writer: string;
}

export interface NotedJump extends ClockJump {
  readonly name: string;
  /** The age of the timeline, which sorts the jumps after one entry. */
  readonly order: number;
}

/** The cluster has also written `timeline`, and has left it at `end`. */
export interface Succession {
  readonly timeline: string;
  readonly end: End;
}

export const notesFolder = (timeline: string): string => `${timeline}/notes/`;

/** The start of the names of the jumps after an entry. */
export const jumpPrefix = (timeline: string, index: number): string =>
  `${notesFolder(timeline)}clock-${padded(index)}`;

export function jumpName(
  timeline: string,
  { index, order, from, to, isStep, writer }: Omit<NotedJump, 'name'>,
): string {
  return `${jumpPrefix(timeline, index)}-${padded(order)}-${from}-${to}-${isStep ? 'step' : 'pause'}-${writer}`;
}

export function parseJump(name: string): NotedJump | undefined {
  const match = /\/notes\/clock-(\d{16})-(\d{16})-(\d+)-(\d+)-(step|pause)-([0-9a-f]+)$/.exec(name);
  if (match === null) return undefined;
  const [index = 0, order = 0, from = 0, to = 0] = match.slice(1, 5).map(Number);
  return { name, index, order, from, to, isStep: match[5] === 'step', writer: match[6]! };
}

export function successionName(own: string, { timeline, end }: Succession): string {
  return `${notesFolder(own)}follows-${timeline}-${end.index}-${end.time}`;
}

export function parseSuccession(name: string): Succession | undefined {
  const match = /\/notes\/follows-(\w+-[0-9a-f]{8})-(\d+)-(\d+)$/.exec(name);
  return match === null
    ? undefined
    : { timeline: match[1]!, end: { index: Number(match[2]), time: Number(match[3]) } };
}
