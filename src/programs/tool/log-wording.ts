/** Chooses the log lines that a person at a terminal needs, and rewords those that only an etcd operator would understand. */

export type Fields = Readonly<Record<string, unknown>>;

export interface Line {
  readonly message: string;
  readonly fields: Fields;
}

const NOT_PUBLISHED = 'failed to publish local member to cluster through raft';
const LEADER_CHANGE = /^raft\.node: \w+ (?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)$/;
const LEADER_LOSS = /^raft\.node: \w+ lost leader (\w+) at term \d+$/;

/** The lines of level `info` that are shown. */
const NOTABLE: ReadonlySet<string> = new Set([
  'this member has no data and is waiting for its peers',
  'waiting for peers from discovery service',
  'finishing an interrupted switch between etcd and Quoin',
  'taking over the data directory of etcd',
  'took over the data directory of etcd',
  'restoring from the archive',
  'still restoring from the archive',
  'restored from the archive',
  'ready to serve serializable reads as a standby',
  'the standby follows the archive again',
  'promoted the standby',
  'the backup works again',
  'the wanted cluster size has changed',
  'receiving database snapshot',
  'applied snapshot',
  'reloaded TLS files',
]);

/** Every first start of a single member has this warning, and the start lines show the name. */
const DEFAULT_NAME = "it isn't recommended to use default name, please set a value for --name";

/** Fields that are the same in all lines of a member. */
const IDENTITY = ['local-member-id', 'cluster-id'];

/** Returns undefined for a line that is left out. `hasStarted` is true once the start lines were printed. */
export function briefLine(isWarning: boolean, line: Line, hasStarted: boolean): Line | undefined {
  const { message, fields } = line;
  if (message === DEFAULT_NAME) return undefined;
  if (message === NOT_PUBLISHED) {
    const reason = String(fields['error']).endsWith('no leader')
      ? 'There is no leader. A majority of the members must be running and able to reach each other.'
      : 'There is a leader, but this member has not caught up with it yet.';
    return { message: 'waiting for the cluster', fields: { reason } };
  }
  if (message === 'automatic action') {
    return { message: `${message}: ${fields['action']}`, fields: { reason: fields['reason'] } };
  }
  if (message === 'received signal; shutting down') return { message: 'shutting down', fields: {} };
  if (isWarning || NOTABLE.has(message)) {
    const others = Object.entries(fields).filter(([name]) => !IDENTITY.includes(name));
    return { message, fields: Object.fromEntries(others) };
  }
  const change = hasStarted ? changeOf(message) : undefined;
  return change === undefined ? undefined : { message: change, fields: {} };
}

/** These lines are routine during a start, and news afterwards. */
function changeOf(message: string): string | undefined {
  if (message === 'ready to serve client requests') return `${message} again`;
  const [, leader, term] = LEADER_CHANGE.exec(message) ?? [];
  if (leader !== undefined) return `the leader is ${leader} (term ${term})`;
  const [, lost] = LEADER_LOSS.exec(message) ?? [];
  return lost === undefined ? undefined : `${lost} is no longer the leader`;
}
