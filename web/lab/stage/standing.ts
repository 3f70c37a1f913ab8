/** Where each member stands: on one ring, or each group of a cut network on its own. */
import { type Point, type Room, ringIn, type Size, wholeRoom } from './geometry.ts';

export interface Standing {
  readonly points: ReadonlyMap<number, Point>;
  /** One for each group, from left to right. */
  readonly rooms: readonly Room[];
}

/** Under each group is a line of text. */
const LABEL_HEIGHT = 34;
/** Between two groups, for the line that parts them. */
const GAP = 20;

/** Where the line runs that a message from one group to another meets first; undefined: there is none between them. */
export function borderBetween(
  groups: readonly (readonly number[])[],
  rooms: readonly Room[],
  from: number,
  to: number,
): number | undefined {
  const [here, there] = [from, to].map((id) => groups.findIndex((group) => group.includes(id)));
  if (here === there) return undefined;
  const behind = rooms[here! < there! ? here! + 1 : here!];
  return behind === undefined ? undefined : leftBorder(behind);
}

export const leftBorder = ({ x, halfWidth }: Room): number => x - halfWidth - GAP / 2;

/** Positions groups of members in a drawing of the given size. Each group gets space according to its size. */
export function standingOf(groups: readonly (readonly number[])[], { width, height }: Size): Standing {
  const ids = groups.flat();
  if (groups.length === 1) {
    const room = wholeRoom({ width, height });
    return { points: placed(ids, room), rooms: [room] };
  }
  // Also a single member has a line of text and perhaps a client.
  const weights = groups.map((group) => group.length + 9);
  const whole = weights.reduce((sum, weight) => sum + weight, 0);
  const free = width - GAP * (groups.length - 1);
  const points = new Map<number, Point>();
  const rooms: Room[] = [];
  let left = 0;
  groups.forEach((group, i) => {
    const share = (free * weights[i]!) / whole;
    const halfHeight = (height - LABEL_HEIGHT) / 2;
    const room = { x: left + share / 2, y: halfHeight, halfWidth: share / 2, halfHeight };
    for (const [id, point] of placed(group, room)) points.set(id, point);
    rooms.push(room);
    left += share + GAP;
  });
  return { points, rooms };
}

function placed(ids: readonly number[], room: Room): ReadonlyMap<number, Point> {
  const ring = ringIn(room, ids.length);
  return new Map(ids.map((id, place) => [id, ring[place]!]));
}
