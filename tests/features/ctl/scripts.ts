import { CLUSTER } from './lines/cluster.js';
import { FILES } from './lines/files.js';
import { KEYS } from './lines/keys.js';
import { SECURE } from './lines/secure.js';
import { SEVERAL } from './lines/several.js';
import { USERS } from './lines/users.js';
import { WAITING } from './lines/waiting.js';
import type { Script } from './script.js';

/** Those that need no more than a member in plain text. */
export const PLAIN_SCRIPTS: readonly Script[] = [KEYS, CLUSTER, USERS];

/** Each is run on a cluster of its own. */
export const SCRIPTS: readonly Script[] = [...PLAIN_SCRIPTS, WAITING, FILES, SEVERAL, SECURE];
