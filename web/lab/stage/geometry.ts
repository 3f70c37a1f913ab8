/**
 * Where things are on the stage. Units are those of the drawing's view box, which has the proportions of the
 * place it has. Members stand on a ring, the first at the top and the others clockwise; clients stand outside of it,
 * beyond the member they speak to.
 */
import { MEMBER_RADIUS } from '../../kit/member-shape.ts';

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

/** The view box, and how much larger than usual its texts are. */
export interface Frame extends Size {
  readonly textScale: number;
}

const HEIGHT_MAX = 480;
/** Five members and their clients need this much. */
const HEIGHT_MIN = 330;
const WIDTH_MIN = 440;
const WIDTH_MAX = 1000;
/** Pixels for each unit. In a low place the members move together, rather than become too small for their texts. */
const SCALE_MIN = 0.6;
/** The smallest text of the drawing, in units, and the pixels that it needs to be read on a phone. */
export const TEXT_SIZE = 13;
const TEXT_PIXELS_MIN = 11;
/** Larger texts do not fit into a member. */
const TEXT_SCALE_MAX = TEXT_PIXELS_MIN / (TEXT_SIZE * SCALE_MIN);

export { MEMBER_RADIUS };
/** The election timer runs around the member at this distance. */
export const TIMER_RADIUS = 43;
/** A member has its crown above it. Below it are its votes or a note, and a client if the drawing is tall. */
const MARGIN_TOP = TIMER_RADIUS + 28;
const MARGIN_BOTTOM = TIMER_RADIUS + 54;
const LOW_MARGIN_BOTTOM = TIMER_RADIUS + 32;
const LOW_ROOM_HEIGHT = 400;
/** A client may be drawn next to a member. */
const MARGIN_SIDE = TIMER_RADIUS + 16;
/** A ring is at most so much wider than high. */
const STRETCH_MAX = 1.5;

const clamp = (value: number, least: number, greatest: number): number =>
  Math.min(greatest, Math.max(least, value));

/** The frame for a place of so many pixels. */
export function frameOf(pixelWidth: number, pixelHeight: number): Frame {
  if (pixelWidth <= 0 || pixelHeight <= 0) return { width: WIDTH_MIN, height: HEIGHT_MAX, textScale: 1 };
  const height = Math.floor(clamp(pixelHeight / SCALE_MIN, HEIGHT_MIN, HEIGHT_MAX));
  const width = Math.round(clamp((height * pixelWidth) / pixelHeight, WIDTH_MIN, WIDTH_MAX));
  const scale = Math.min(pixelWidth / width, pixelHeight / height);
  return { width, height, textScale: clamp(TEXT_PIXELS_MIN / (TEXT_SIZE * scale), 1, TEXT_SCALE_MAX) };
}

/** The whole drawing. */
export function wholeRoom({ width, height }: Size): Room {
  return { x: width / 2, y: height / 2, halfWidth: width / 2, halfHeight: height / 2 };
}

/** The direction of a place from the middle, in radians; the first is at the top. */
function directionOf(place: number, size: number): number {
  return (place / size) * 2 * Math.PI - Math.PI / 2;
}

/**
 * Returns the positions of `size` members, spread over the drawing. Two members are placed one above the other, and a
 * single member in the centre.
 */
export function ringIn(room: Room, size: number): readonly Point[] {
  const top = room.y - room.halfHeight + MARGIN_TOP;
  const isLow = 2 * room.halfHeight < LOW_ROOM_HEIGHT;
  const bottom = room.y + room.halfHeight - (isLow ? LOW_MARGIN_BOTTOM : MARGIN_BOTTOM);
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

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A rectangle by its middle. */
export type Area = Point & Size;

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
