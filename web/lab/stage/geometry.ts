/**
 * Where things are on the stage. Units are those of the drawing's view box, which is always as high and as wide as the
 * place it has. Members stand on a ring, the first at the top and the others clockwise; clients stand outside of it,
 * beyond the member they speak to.
 */
import { MEMBER_RADIUS } from '../../kit/member-shape.js';

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** An upright rectangle by its middle and half its sides. */
export interface Room {
  readonly x: number;
  readonly y: number;
  readonly halfWidth: number;
  readonly halfHeight: number;
}

export const STAGE_HEIGHT = 480;
export const STAGE_WIDTH_MIN = 440;
export const STAGE_WIDTH_MAX = 1000;
export { MEMBER_RADIUS };
/** The election timer runs around the member at this distance. */
export const TIMER_RADIUS = 43;
/** Above a member is its crown, below it are its votes, or a client. */
const MARGIN_TOP = TIMER_RADIUS + 28;
const MARGIN_BOTTOM = TIMER_RADIUS + 54;
/** Beside a member there may be a client. */
const MARGIN_SIDE = TIMER_RADIUS + 16;
/** A ring is at most so much wider than high. */
const STRETCH_MAX = 1.5;

/** The drawing's width for a place of so many pixels. */
export function stageWidth(pixelWidth: number, pixelHeight: number): number {
  const width = pixelHeight <= 0 ? STAGE_WIDTH_MIN : (STAGE_HEIGHT * pixelWidth) / pixelHeight;
  return Math.round(Math.min(STAGE_WIDTH_MAX, Math.max(STAGE_WIDTH_MIN, width)));
}

/** The whole drawing. */
export function wholeRoom(width: number): Room {
  return { x: width / 2, y: STAGE_HEIGHT / 2, halfWidth: width / 2, halfHeight: STAGE_HEIGHT / 2 };
}

/** The direction of a place from the middle, in radians; the first is at the top. */
function directionOf(place: number, size: number): number {
  return (place / size) * 2 * Math.PI - Math.PI / 2;
}

/** The places of so many members in a room, which they fill. Two stand one above the other, one in the middle. */
export function ringIn(room: Room, size: number): readonly Point[] {
  const top = room.y - room.halfHeight + MARGIN_TOP;
  const bottom = room.y + room.halfHeight - MARGIN_BOTTOM;
  if (size === 1) return [{ x: room.x, y: (top + bottom) / 2 }];
  const directions = Array.from({ length: size }, (_, place) => directionOf(place, size));
  const heights = directions.map((direction) => Math.sin(direction));
  // An odd ring does not reach as far down as up.
  const radiusY = (bottom - top) / (Math.max(...heights) + 1);
  const radiusX = Math.min(room.halfWidth - MARGIN_SIDE, radiusY * STRETCH_MAX);
  return directions.map((direction, place) => ({
    x: room.x + Math.cos(direction) * radiusX,
    y: top + (heights[place]! + 1) * radiusY,
  }));
}

/** From the middle of a member to the near end of its client's bubble. */
const CLIENT_GAP = TIMER_RADIUS + 12;
/** Between two bubbles. */
const BUBBLE_GAP = 6;

/**
 * The middle of a bubble of a member: beside it, away from the middle of the room; where there is no room, below it and then
 * on the other side. It covers nothing that is there already, unless there is no such place.
 */
export function clientPoint(
  member: Point,
  bubble: Size,
  room: Room,
  { others, taken, heightBelow }: Surroundings,
): Point {
  const outward = member.x >= room.x - 1 ? 1 : -1;
  const reach = CLIENT_GAP + bubble.width / 2;
  const step = bubble.height + BUBBLE_GAP;
  const beside = (side: number): Point[] => [
    { x: member.x + side * reach, y: member.y - step / 2 },
    { x: member.x + side * reach, y: member.y + step / 2 },
  ];
  const belowY = member.y + TIMER_RADIUS + bubble.height / 2 + Math.max(12, heightBelow);
  const within = [...beside(outward), { x: member.x, y: belowY }, ...beside(-outward)].filter(({ x, y }) => {
    const isWide = Math.abs(x - room.x) + bubble.width / 2 <= room.halfWidth;
    return isWide && Math.abs(y - room.y) + bubble.height / 2 <= room.halfHeight;
  });
  const free = within.filter((place) => !taken.some((one) => overlap(one, { ...place, ...bubble })));
  const least = room.x - room.halfWidth + bubble.width / 2;
  const greatest = room.x + room.halfWidth - bubble.width / 2;
  return (
    free.find((place) => !others.some((other) => isCovered(other, place, bubble))) ??
    free[0] ?? { x: Math.min(greatest, Math.max(least, member.x)), y: belowY }
  );
}

/** Areas that a bubble must not cover. */
export interface Surroundings {
  /** Other members. */
  readonly others: readonly Point[];
  /** Other bubbles. */
  readonly taken: readonly (Point & Size)[];
  /** Of what is written under the member itself. */
  readonly heightBelow: number;
}

function overlap(a: Point & Size, b: Point & Size): boolean {
  const isBeside = Math.abs(a.x - b.x) >= (a.width + b.width) / 2;
  return !isBeside && Math.abs(a.y - b.y) < (a.height + b.height) / 2;
}

/** True if a bubble lies over a part of a member. */
function isCovered(member: Point, place: Point, { width, height }: Size): boolean {
  const [x, y] = [Math.abs(member.x - place.x) - width / 2, Math.abs(member.y - place.y) - height / 2];
  return Math.hypot(Math.max(0, x), Math.max(0, y)) < TIMER_RADIUS;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A point between two, at `part` of the way from the first. */
export function between(from: Point, to: Point, part: number): Point {
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

/** The line between two members without the parts that lie under them, moved aside to the right of its direction. */
export function lane(from: Point, to: Point, aside: number): readonly [Point, Point] {
  const dx = to.x - from.x;
  const dy = to.y - from.y;
  const length = Math.hypot(dx, dy) || 1;
  const ux = dx / length;
  const uy = dy / length;
  const gap = TIMER_RADIUS + 4;
  return [
    { x: from.x + ux * gap - uy * aside, y: from.y + uy * gap + ux * aside },
    { x: to.x - ux * gap - uy * aside, y: to.y - uy * gap + ux * aside },
  ];
}

/** True if a point lies inside a polygon: a ray to the right crosses its edges an odd number of times. */
export function isInside(point: Point, polygon: readonly Point[]): boolean {
  let inside = false;
  for (let i = 0, j = polygon.length - 1; i < polygon.length; j = i++) {
    const a = polygon[i]!;
    const b = polygon[j]!;
    if (a.y > point.y === b.y > point.y) continue;
    if (point.x < ((b.x - a.x) * (point.y - a.y)) / (b.y - a.y) + a.x) inside = !inside;
  }
  return inside;
}
