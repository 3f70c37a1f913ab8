import { CLUSTER } from './lines/cluster.ts';
import { FILES } from './lines/files.ts';
import { KEYS } from './lines/keys.ts';
import { SECURE } from './lines/secure.ts';
import { SEVERAL } from './lines/several.ts';
import { USERS } from './lines/users.ts';
import { WAITING } from './lines/waiting.ts';
import type { Script } from './script.ts';

/** Those that need no more than a member in plain text. */
export const PLAIN_SCRIPTS: readonly Script[] = [KEYS, CLUSTER, USERS];

/** Each is run on a cluster of its own. */
export const SCRIPTS: readonly Script[] = [...PLAIN_SCRIPTS, WAITING, FILES, SEVERAL, SECURE];
