/**
 * One moment of a run, reduced to what a small picture shows. Sketches are stored, because playing every scenario would
 * delay the gallery by seconds.
 */
import type { LabView, MemberView } from '../../../src/simulation/lab/index.ts';
import { entryAt } from '../log/box.ts';
import { columnsOf } from '../log/columns.ts';
import { roleOf, stateOf } from '../stage/member-look.ts';

const ENTRIES_MAX = 10;
/** Heartbeats and appends are in every run. */
const DRAWN_MESSAGES = ['vote', 'snapshot', 'timeout-now', 'read-index', 'leader-lost'];

export interface Sketch {
  /** For each member its number, its role or `down`, its term, and the terms of its newest entries. `?` marks an uncommitted entry. */
  readonly members: readonly string[];
  /** Directions such as `12`, from member 1 to member 2: those that are cut, and those with a message. */
  readonly cuts: string;
  readonly messages: string;
  /** The member that was asked last, followed by `open` or `stale`. It is empty if that request has succeeded. */
  readonly client: string;
}

const directions = (list: readonly { from: number; to: number }[]): string =>
  [...new Set(list.map(({ from, to }) => `${from}${to}`))].sort().join(' ');

export function sketchOf({ members, cuts, messages, operations }: LabView): Sketch {
  const columns = columnsOf(members).slice(-ENTRIES_MAX);
  const line = (member: MemberView): string => {
    const entries = columns.map(({ from, to }) => {
      const index = Math.min(to, Math.max(from, member.lastIndex));
      const entry = entryAt(member, index);
      return entry === undefined ? '-' : `${entry.term}${index > member.commit ? '?' : ''}`;
    });
    const role = stateOf(member) === 'down' ? 'down' : roleOf(member);
    return [member.id, role, member.term, ...entries].join(' ').replace(/( -)+$/, '');
  };
  const last = operations.at(-1);
  const state = last?.stale === true ? 'stale' : last?.status;
  return {
    members: members.filter((member) => stateOf(member) !== 'absent').map(line),
    cuts: directions(cuts),
    messages: directions(messages.filter(({ kind, lost }) => !lost && DRAWN_MESSAGES.includes(kind))),
    client: state === 'stale' || state === 'open' ? `${last!.via} ${state}` : '',
  };
}
