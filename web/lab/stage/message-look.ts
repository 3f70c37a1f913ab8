/** Which shape a message has on the stage and where it is on its way. */
import type { LabView, MemberView, MessageView } from '../../../src/simulation/lab/index.ts';
import { type TextKey, t } from '../i18n/index.ts';
import { entryAt } from '../log/box.ts';
import { summaryOf } from '../log/columns.ts';

export type MessageShape = 'vote' | 'append' | 'heartbeat' | 'read' | 'snapshot' | 'request';

const SHAPES: Readonly<Record<MessageView['kind'], MessageShape>> = {
  vote: 'vote',
  'vote-response': 'vote',
  'pre-vote': 'vote',
  'pre-vote-response': 'vote',
  append: 'append',
  'append-response': 'append',
  heartbeat: 'heartbeat',
  'heartbeat-response': 'heartbeat',
  snapshot: 'snapshot',
  'timeout-now': 'request',
  propose: 'request',
  'read-index': 'read',
  'read-index-response': 'read',
  'transfer-leader': 'request',
  'leader-lost': 'request',
  'cpu-request': 'request',
  'lock-abandoned': 'request',
  'write-dropped': 'request',
  'log-replicated': 'request',
  'cpu-response': 'request',
  health: 'request',
  handover: 'request',
};

/** Where the thesis speaks of each kind. The notices of failover are not part of Raft. */
const SECTIONS: Readonly<Partial<Record<MessageView['kind'], string>>> = {
  vote: '3.4, 3.6.1',
  'vote-response': '3.4',
  'pre-vote': '9.6',
  'pre-vote-response': '9.6',
  append: '3.5',
  'append-response': '3.5, 3.6.2',
  heartbeat: '3.4',
  'heartbeat-response': '6.4',
  snapshot: '5.3',
  'timeout-now': '3.10',
  propose: '6.2',
  'read-index': '6.4',
  'read-index-response': '6.4',
  'transfer-leader': '3.10',
};

export const shapeOf = (kind: MessageView['kind']): MessageShape => SHAPES[kind] ?? 'request';
export const sectionOf = (kind: MessageView['kind']): string | undefined => SECTIONS[kind];
export const isResponse = (kind: MessageView['kind']): boolean => kind.endsWith('-response');
export const nameKeyOf = (kind: MessageView['kind']): TextKey =>
  kind in SHAPES ? `message.${kind}` : 'message.other';
export const explanationKeyOf = (kind: MessageView['kind']): TextKey =>
  kind in SHAPES ? `explain.${kind}` : 'explain.other';

/** The value of a field of a message, or undefined. */
export function fieldOf(message: MessageView, name: string): string | number | boolean | undefined {
  return message.fields.find((field) => field.name === name)?.value;
}

/** A message in a word or two; empty for those whose shape says it all. */
export function labelOf(message: MessageView, members: readonly MemberView[]): string {
  // Lost messages in a heap need not be read.
  if (message.lost) return '';
  switch (message.kind) {
    case 'vote':
      return t('label.vote');
    case 'pre-vote':
      return t('label.pre-vote');
    case 'vote-response':
    case 'pre-vote-response':
      return t(fieldOf(message, 'reject') === true ? 'label.no' : 'label.yes');
    case 'append':
      return writeIn(message, members);
    case 'append-response':
      return fieldOf(message, 'reject') === true ? t('label.no') : '';
    case 'read-index':
      return t('label.read');
    case 'read-index-response':
      return t('label.read-at', { index: Number(fieldOf(message, 'index')) });
    case 'snapshot':
      return t('label.snapshot', { index: Number(fieldOf(message, 'index')) });
    case 'propose':
      return t('label.propose');
    case 'timeout-now':
      return t('label.timeout-now');
    case 'leader-lost':
      return t('label.leader-lost');
    default:
      return '';
  }
}

/** The newest client's write that an append carries. */
function writeIn(message: MessageView, members: readonly MemberView[]): string {
  const sender = members[message.from - 1];
  const first = Number(fieldOf(message, 'prevIndex')) + 1;
  for (
    let index = first + Number(fieldOf(message, 'count')) - 1;
    sender !== undefined && index >= first;
    index--
  ) {
    const entry = entryAt(sender, index);
    if (entry?.kind === 'put' || entry?.kind === 'delete') return summaryOf(entry);
  }
  return '';
}

const isOfElection = (kind: MessageView['kind']): boolean =>
  kind === 'leader-lost' || shapeOf(kind) === 'vote';

/** So long a write is followed, simulated; one that waits longer has lost its way. */
const FOLLOWED_MS = 500;

/**
 * True if a message has to do with a client's present operation or answer. While a write is being copied, the messages
 * that carry or confirm it are the point, and all others are only what a living cluster does.
 */
export function isAside(message: MessageView, { operations, timeMs }: LabView): boolean {
  const waiting = operations.findLast(
    ({ status, kind, respondedMs }) => kind === 'put' && (status === 'open' || respondedMs === timeMs),
  );
  if (waiting === undefined || timeMs - waiting.calledMs > FOLLOWED_MS) return false;
  // It is in no log yet, and may be waiting for an election.
  if (waiting.index === 0) return !isOfElection(message.kind);
  switch (message.kind) {
    case 'append': {
      const last = Number(fieldOf(message, 'prevIndex')) + Number(fieldOf(message, 'count'));
      return last < waiting.index || Number(fieldOf(message, 'count')) === 0;
    }
    case 'append-response':
      return Number(fieldOf(message, 'index')) < waiting.index;
    case 'heartbeat':
    case 'heartbeat-response':
      return true;
    default:
      return false;
  }
}

/** The share of the way a lost message comes before it is seen to vanish, if it is not known where it was lost. */
const LOST_AT = 0.5;

export interface Flight {
  /** 0 at the sender, 1 at the receiver. */
  readonly part: number;
  /** 1, and falling to 0 where it is lost. */
  readonly opacity: number;
}

/** `lostAt`: the part of the way behind which a lost message is not seen any more. */
export function flightOf(message: MessageView, nowMs: number, lostAt = LOST_AT): Flight {
  const whole = message.arrivesMs - message.sentMs;
  const part = whole <= 0 ? 1 : Math.min(1, Math.max(0, (nowMs - message.sentMs) / whole));
  if (!message.lost) return { part, opacity: 1 };
  if (part <= lostAt) return { part, opacity: 1 };
  return { part: lostAt, opacity: Math.max(0, 1 - (part - lostAt) * 3) };
}
