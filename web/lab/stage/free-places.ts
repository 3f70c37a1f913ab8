/** Finds places for the clients' bubbles and the messages' labels, where they cover nothing and nothing covers them. */
import { type Area, between, type Point, type Room, type Size, TIMER_RADIUS } from './geometry.ts';

/** What is on the stage already. */
export interface Surroundings {
  readonly members: readonly Point[];
  /** Crowns, votes, texts, bubbles and messages. */
  readonly taken: readonly Area[];
}

/** From the middle of a member to the near end of its client's bubble. */
const CLIENT_GAP = TIMER_RADIUS + 12;
/** Between two bubbles. */
const BUBBLE_GAP = 6;
/** Between the places that are tried when the usual ones are taken. */
const SEARCH_STEP = 8;
/** Where messages are seen on a link, and how much further a bubble goes to leave one such point free. */
const LINK_PARTS = [0.3, 0.4, 0.5, 0.6, 0.7];
const DETOUR = 30;
/** From the middle of a message to the near edge of its label. */
const LABEL_GAP = 12;

/**
 * Returns the centre of a member's bubble. The first choice is next to the member, on the side away from the centre of
 * the drawing, then below the member, then on its other side. If none of these is free, it is the nearby place that
 * covers least, preferably off the links.
 */
export function clientPoint(member: Point, bubble: Size, room: Room, around: Surroundings): Point {
  const outward = member.x >= room.x - 1 ? 1 : -1;
  const reach = CLIENT_GAP + bubble.width / 2;
  const step = bubble.height + BUBBLE_GAP;
  const beside = (side: number): Point[] => [
    { x: member.x + side * reach, y: member.y - step / 2 },
    { x: member.x + side * reach, y: member.y + step / 2 },
  ];
  const below = { x: member.x, y: member.y + CLIENT_GAP + bubble.height / 2 };
  const onLinks = around.members.flatMap((from, i) =>
    around.members.slice(i + 1).flatMap((to) => LINK_PARTS.map((part) => between(from, to, part))),
  );
  const detourAt = (place: Point): number => {
    const area = { ...place, ...bubble };
    return DETOUR * onLinks.filter((point) => distanceTo(point, area) < LABEL_GAP).length;
  };
  const usual = [...beside(outward), below, ...beside(-outward)].find(
    (place) => isFree({ ...place, ...bubble }, room, around) && detourAt(place) === 0,
  );
  if (usual !== undefined) return usual;
  const slackX = Math.max(0, room.halfWidth - bubble.width / 2);
  const slackY = Math.max(0, room.halfHeight - bubble.height / 2);
  let best = { place: below, covered: Number.POSITIVE_INFINITY, distance: 0 };
  for (let x = room.x - slackX; x <= room.x + slackX; x += SEARCH_STEP) {
    for (let y = room.y - slackY; y <= room.y + slackY; y += SEARCH_STEP) {
      const covered = depthOfCover({ x, y, ...bubble }, around);
      const direct = distanceTo(member, { x, y, ...bubble });
      if ((covered - best.covered || direct - best.distance) >= 0) continue;
      const distance = direct + detourAt({ x, y });
      if (covered < best.covered || distance < best.distance) best = { place: { x, y }, covered, distance };
    }
  }
  return best.place;
}

/** Places a label under its message, or else above it or next to it. Returns undefined if the label fits nowhere. */
export function labelArea({ x, y }: Point, label: Size, room: Room, around: Surroundings): Area | undefined {
  const [asideX, asideY] = [LABEL_GAP + label.width / 2, LABEL_GAP + label.height / 2];
  const outward = x >= room.x ? 1 : -1;
  const places = [
    { x, y: y + asideY },
    { x, y: y - asideY },
    { x: x + outward * asideX, y },
    { x: x - outward * asideX, y },
  ];
  return places.map((place) => ({ ...place, ...label })).find((area) => isFree(area, room, around));
}

/** The point of an area that is nearest to another point. */
export function nearestIn({ x, y, width, height }: Area, to: Point): Point {
  return {
    x: Math.min(x + width / 2, Math.max(x - width / 2, to.x)),
    y: Math.min(y + height / 2, Math.max(y - height / 2, to.y)),
  };
}

export function distanceTo(point: Point, area: Area): number {
  const { x, y } = nearestIn(area, point);
  return Math.hypot(x - point.x, y - point.y);
}

function isFree(area: Area, room: Room, around: Surroundings): boolean {
  const isWithinWidth = Math.abs(area.x - room.x) + area.width / 2 <= room.halfWidth;
  const isWithinHeight = Math.abs(area.y - room.y) + area.height / 2 <= room.halfHeight;
  return isWithinWidth && isWithinHeight && depthOfCover(area, around) === 0;
}

/** How far an area reaches into other things, in sum. */
function depthOfCover(area: Area, { members, taken }: Surroundings): number {
  let depth = 0;
  for (const member of members) depth += Math.max(0, TIMER_RADIUS + 3 - distanceTo(member, area));
  for (const other of taken) {
    const across = (area.width + other.width) / 2 - Math.abs(area.x - other.x);
    const down = (area.height + other.height) / 2 - Math.abs(area.y - other.y);
    const overlap = Math.min(across, down);
    // Areas that touch may differ by a rounding error.
    if (overlap > 0.01) depth += overlap;
  }
  return depth;
}
