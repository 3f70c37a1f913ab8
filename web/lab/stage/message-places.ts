/** Computes the current positions of the messages, and where their labels fit. */
import type { LabView, MessageView } from '../../../src/simulation/lab/index.ts';
import { reducedMotion } from '../../kit/theme.ts';
import { sizeOfText } from './below-member.ts';
import { labelArea, type Surroundings } from './free-places.ts';
import { between, type Frame, lane, type Point, wholeRoom } from './geometry.ts';
import { flightOf, isAside, labelOf } from './message-look.ts';

/** Messages keep to the right of their direction, so that requests and answers pass each other. */
const ASIDE = 5;
/** A message appears when it has left its member. */
const LEFT_AT = 0.04;
/** The opacity of messages that are not relevant at the moment. */
const ASIDE_OPACITY = 0.15;
const HALF_WIDTH = 12;

export interface MessagePlace extends Point {
  readonly opacity: number;
  /** Its direction, in degrees. */
  readonly angle: number;
}

export interface Label extends Point {
  readonly text: string;
}

export interface Route {
  readonly from: Point;
  readonly to: Point;
  /** Where the network is cut between them, as a place on the drawing's width. */
  readonly border: number | undefined;
}

export function placeOfMessage(
  message: MessageView,
  route: Route,
  view: LabView,
  nowMs: number,
): MessagePlace {
  const { from, to } = route;
  const ends = lane(from, to, ASIDE);
  // Without motion a message waits in the middle of its way, and the arrow says where it goes.
  const { part, opacity } = reducedMotion()
    ? { part: 0.5, opacity: 1 }
    : flightOf(message, nowMs, partBefore(ends, route.border));
  return {
    ...between(ends[0], ends[1], part),
    opacity: part < LEFT_AT ? 0 : (isAside(message, view) ? ASIDE_OPACITY : 1) * opacity,
    angle: (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI,
  };
}

/** The part of the way up to the cut, less the space for the message itself. */
function partBefore([from, to]: readonly [Point, Point], border: number | undefined): number | undefined {
  if (border === undefined) return undefined;
  const stop = border - Math.sign(to.x - from.x) * HALF_WIDTH;
  return Math.min(1, Math.max(0, (stop - from.x) / (to.x - from.x)));
}

/** A label that would cover something, or be covered, is left out. The inspector still has the message. */
export function labelsOf(
  places: ReadonlyMap<MessageView, MessagePlace>,
  view: LabView,
  frame: Frame,
  { members, taken: fixed }: Surroundings,
): ReadonlyMap<MessageView, Label> {
  const seen = [...places].filter(([, { opacity }]) => opacity > ASIDE_OPACITY);
  const taken = [
    ...fixed,
    ...seen.map(([, { x, y }]) => ({ x, y, width: 2 * HALF_WIDTH, height: 2 * HALF_WIDTH })),
  ];
  const labels = new Map<MessageView, Label>();
  for (const [message, place] of seen) {
    const text = labelOf(message, view.members);
    if (text === '') continue;
    const area = labelArea(place, sizeOfText(text, frame.textScale), wholeRoom(frame), { members, taken });
    if (area === undefined) continue;
    taken.push(area);
    labels.set(message, { ...area, text });
  }
  return labels;
}
