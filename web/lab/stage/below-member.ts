/** The text under a member, and the space that a member takes outside its ring. */
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { entryText, isWrite, lettersOf } from '../log/columns.ts';
import { type Area, MEMBER_RADIUS, type Point, type Size, TEXT_SIZE, TIMER_RADIUS } from './geometry.ts';
import { isRunning } from './member-look.ts';

/** From one pip of the votes to the next. */
export const PIP = 13;
export const VOTES_Y = TIMER_RADIUS + 17;
const LETTER_WIDTH = 7.4;
const CROWN: Area = { x: 0, y: -TIMER_RADIUS - 12, width: 32, height: 18 };

/** The content of its disk while it is down, and anything unusual about its disk or clock. */
export function noteOf(member: MemberView): string {
  const notes: string[] = [];
  if (member.state === 'down' && member.lastIndex > 0) {
    notes.push(t('stage.on-disk', { count: member.lastIndex }));
  }
  if (member.diskSlow) notes.push(t('stage.slow-disk', { ms: member.diskMs }));
  if (member.clockRate !== 1) notes.push(t('stage.clock', { rate: member.clockRate }));
  return notes.join(' · ');
}

/** Of a line of the smallest text. */
export function sizeOfText(text: string, textScale: number): Size {
  return { width: lettersOf(text) * LETTER_WIDTH * textScale, height: (TEXT_SIZE + 3) * textScale };
}

export const campaigns = (member: MemberView): boolean =>
  isRunning(member) && (member.role === 'candidate' || member.role === 'pre-candidate');

/**
 * The baseline of the note. A crashed member has no timer around it, so its note is nearer. It has no crown either, so the note
 * goes above it where the crown of a neighbour could cover it.
 */
export function noteY(member: MemberView, at: Point, points: readonly Point[], textScale: number): number {
  const size = TEXT_SIZE * textScale;
  if (member.state !== 'down') return (campaigns(member) ? VOTES_Y : TIMER_RADIUS) + 6 + size;
  const below = MEMBER_RADIUS + 7 + size;
  const reach = (sizeOfText(noteOf(member), textScale).width + CROWN.width) / 2;
  const isCrowded = points.some(
    ({ x, y }) => y > at.y && Math.abs(x - at.x) < reach && Math.abs(y + CROWN.y - at.y - below) < size,
  );
  return isCrowded ? -MEMBER_RADIUS - 12 : below;
}

/** The box of the newest write, relative to its member. */
export function writeArea(text: string, textScale: number): Area {
  const height = 11 + TEXT_SIZE * textScale;
  return { x: 0, y: TIMER_RADIUS + 8 + height / 2, width: lettersOf(text) * 8.4 * textScale + 14, height };
}

/** Its crown, its votes, its note and, where the stage shows the logs, its newest write. */
export function areasAround(
  member: MemberView,
  at: Point,
  points: readonly Point[],
  textScale: number,
  hasLogs: boolean,
): Area[] {
  const areas: Area[] = [];
  if (member.role === 'leader' && isRunning(member)) areas.push(CROWN);
  if (campaigns(member))
    areas.push({ x: 0, y: VOTES_Y, width: member.configuration.voters.length * PIP, height: PIP });
  const write = hasLogs ? member.log.findLast(isWrite) : undefined;
  if (write !== undefined) areas.push(writeArea(entryText(write), textScale));
  const note = sizeOfText(noteOf(member), textScale);
  // embed.css moves the note under the newest write.
  const y = noteY(member, at, points, textScale) - note.height / 4 + (hasLogs ? 26 * textScale : 0);
  if (note.width > 0) areas.push({ x: 0, y, ...note });
  return areas.map((area) => ({ ...area, x: at.x + area.x, y: at.y + area.y }));
}
