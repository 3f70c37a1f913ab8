/** Chooses the log lines that a person at a terminal needs, and rewords those that only an etcd operator would understand. */
import { Notable, Reworded } from '../../base/platform/index.ts';
import { Reason } from '../../rpc/wire/index.ts';

export type Fields = Readonly<Record<string, unknown>>;

export interface Line {
  readonly message: string;
  readonly fields: Fields;
}

/** These lines are etcd's and must stay as they are. They have no fields. */
const LEADER_CHANGE = /^raft\.node: \w+ (?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)$/;
const LEADER_LOSS = /^raft\.node: \w+ lost leader (\w+) at term \d+$/;

const NOTABLE: ReadonlySet<string> = new Set(Object.values(Notable));

/** Fields that are the same in all lines of a member. */
const IDENTITY = ['local-member-id', 'cluster-id'];

/** Returns undefined for a line that is left out. `hasStarted` is true once the start lines were printed. */
export function briefLine(isWarning: boolean, line: Line, hasStarted: boolean): Line | undefined {
  const { message, fields } = line;
  // Every first start of a single member has this warning, and the start lines show the name.
  if (message === Reworded.DEFAULT_NAME) return undefined;
  if (message === Reworded.NOT_PUBLISHED) {
    const reason =
      fields['error'] === Reason.NO_LEADER.message
        ? 'There is no leader. A majority of the members must be running and able to reach each other.'
        : 'There is a leader, but this member has not caught up with it yet.';
    return { message: 'waiting for the cluster', fields: { reason } };
  }
  if (message === Reworded.AUTOMATIC_ACTION) {
    return { message: `${message}: ${fields['action']}`, fields: { reason: fields['reason'] } };
  }
  if (message === Reworded.SHUTTING_DOWN) return { message: 'shutting down', fields: {} };
  if (isWarning || NOTABLE.has(message)) {
    const others = Object.entries(fields).filter(([name]) => !IDENTITY.includes(name));
    return { message, fields: Object.fromEntries(others) };
  }
  const change = hasStarted ? changeOf(message) : undefined;
  return change === undefined ? undefined : { message: change, fields: {} };
}

/** These lines are routine during a start, and news afterwards. */
function changeOf(message: string): string | undefined {
  if (message === Reworded.READY) return `${message} again`;
  const [, leader, term] = LEADER_CHANGE.exec(message) ?? [];
  if (leader !== undefined) return `the leader is ${leader} (term ${term})`;
  const [, lost] = LEADER_LOSS.exec(message) ?? [];
  return lost === undefined ? undefined : `${lost} is no longer the leader`;
}
