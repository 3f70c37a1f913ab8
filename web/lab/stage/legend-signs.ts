/** Which signs are to be seen just now, so that the legend explains them and nothing else. */
import type { LabView, MemberView } from '../../../src/simulation/lab/index.ts';
import { boxOf, entryIn, presentLeader } from '../log/box.ts';
import { hiddenWrites, type LogWindow } from '../log/window.ts';
import { isRunning } from './member-look.ts';
import { isAside, isResponse, type MessageShape, shapeOf } from './message-look.ts';

export type Sign =
  | 'term'
  | 'ring'
  | 'votes'
  | 'dashed'
  | 'solid'
  | 'filled'
  | 'tick'
  | 'struck'
  | 'memory'
  | 'started'
  | 'hidden'
  | MessageShape
  | 'answer';

/** Signs that are nearly always there come first, so that they keep their place from card to card. */
const ORDER: readonly Sign[] = [
  'term',
  'ring',
  'tick',
  'filled',
  'solid',
  'dashed',
  'memory',
  'struck',
  'hidden',
  'answer',
  'heartbeat',
  'append',
  'vote',
  'votes',
  'read',
  'snapshot',
  'request',
  'started',
];

export function signsOf(view: LabView, window: LogWindow): readonly Sign[] {
  const leader = presentLeader(view.members);
  const messages = view.messages.filter((message) => !isAside(message, view));
  const signs = new Set<Sign>([
    ...view.members.flatMap((member) => signsOfMember(member, leader, window)),
    ...messages.map(({ kind }) => shapeOf(kind)),
    ...(messages.some(({ kind }) => isResponse(kind)) ? (['answer'] as const) : []),
  ]);
  return ORDER.filter((sign) => signs.has(sign));
}

function signsOfMember(
  member: MemberView,
  leader: MemberView | undefined,
  window: LogWindow,
): readonly Sign[] {
  const { term, role } = member;
  const runs = isRunning(member);
  const campaigns = role === 'candidate' || role === 'pre-candidate';
  const boxes = window.columns.flatMap((column) => {
    const entry = entryIn(member, column);
    return entry === undefined
      ? []
      : { ...boxOf(member, entry, leader), isSingle: column.from === column.to };
  });
  const seen: readonly (readonly [Sign, boolean])[] = [
    ['term', term > 0],
    ['ring', runs && (member.electionTimer ?? member.heartbeatTimer) !== null],
    ['votes', runs && campaigns],
    ...boxes.map(({ style }) => [style, true] as const),
    ['tick', boxes.some(({ durable }) => durable)],
    ['struck', boxes.some(({ struck }) => struck)],
    ['memory', boxes.some(({ style, durable }) => style === 'dashed' && !durable)],
    ['started', boxes.some(({ entry, isSingle }) => entry.kind === 'publish' && isSingle)],
    ['hidden', Boolean(hiddenWrites(member, window, 'earlier') || hiddenWrites(member, window, 'later'))],
  ];
  return seen.filter(([, isSeen]) => isSeen).map(([sign]) => sign);
}

/** A story explains this many signs at once, which fit above the buttons on a phone. */
export const STORY_SIGNS_MAX = 6;
/** The signs that matter least to a story come first. */
const DISPENSABLE: readonly Sign[] = [
  'answer',
  'heartbeat',
  'ring',
  'tick',
  'request',
  'append',
  'memory',
  'votes',
  'term',
  'solid',
  'filled',
];

/** `named` is the sign that the caption speaks of. */
export function fewest(signs: readonly Sign[], named?: Sign): readonly Sign[] {
  const dropped = DISPENSABLE.filter((sign) => sign !== named && signs.includes(sign)).slice(
    0,
    Math.max(0, signs.length - STORY_SIGNS_MAX),
  );
  return signs.filter((sign) => !dropped.includes(sign));
}

/** Explained signs stay where they are, and new ones follow: nothing jumps while messages come and go. */
export function extended(known: readonly Sign[], seen: readonly Sign[]): readonly Sign[] {
  const added = seen.filter((sign) => !known.includes(sign));
  return added.length === 0 ? known : [...known, ...added];
}
