/** Authentication, the backup, traces and the audit log. */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { encode, eventually, RawClient, sleep, tempDir } from '../../../support/harness/index.ts';
import { type Kind, repeat, type Workload } from '../kind.ts';
import { ROOT, type Setup, type Site } from '../site.ts';

/** Tokens are live data until they expire. */
const TOKEN_SECONDS = 2;
const RANGE = ['/etcdserverpb.KV/Range', encode('RangeRequest', { key: 'key' })] as const;

const simpleTokens: Setup = { size: 1, hasAuth: true, flags: () => [`--auth-token-ttl=${TOKEN_SECONDS}`] };

const signedTokens: Setup = {
  size: 1,
  hasAuth: true,
  flags(site) {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const path = site.file('jwt.key', `${privateKey.export({ type: 'pkcs8', format: 'pem' })}`);
    return [`--auth-token=jwt,priv-key=${path},sign-method=ES256,ttl=${TOKEN_SECONDS}s`];
  },
};

/** Each login's token is used once. */
function logins(site: Site): Workload {
  const raw = new RawClient(site.member.endpoint);
  site.defer(() => raw.close());
  const event = async (): Promise<void> => {
    const { token } = await site.client.rpc.auth.authenticate(ROOT);
    assert.equal((await raw.unary(...RANGE, { token })).message, '');
  };
  // Asking whether a token has expired would renew it. Simple ones are swept every second, and signed ones at the next login.
  return { event, settle: () => sleep((TOKEN_SECONDS + 1) * 1000).then(event) };
}

function users({ client }: Site): Workload {
  const { auth } = client.rpc;
  return {
    async event(n) {
      const name = `user-${n}`;
      await auth.roleAdd({ name });
      await auth.userAdd({ name, password: name });
      await auth.userGrantRole({ user: name, role: name });
      await auth.authenticate({ name, password: name });
      await auth.userDelete({ name });
      await auth.roleDelete({ role: name });
    },
  };
}

/** The intervals of the polls, heartbeats and hashes shrink with that of the uploads. */
function backedUp(size: number, destination: (site: Site) => string, ...flags: string[]): Setup {
  return {
    size,
    tls: ['peers'],
    flags: (site) => [
      `--backup-url=${destination(site)}`,
      `--backup-key-file=${site.file('backup.key', 'ab'.repeat(32))}`,
      ...flags,
    ],
  };
}

/** Writes, and waits for the upload of an object with `part` in its name. */
function uploads(site: Site, part: string): Workload {
  let count = 0;
  site.bucket.rule = ({ kind, key }) => {
    if (kind === 'PUT' && key.includes(part)) count++;
    return undefined;
  };
  return {
    async event() {
      const before = count;
      await site.client.put('key', 'v');
      await eventually(() => count > before, { pollMs: 10 });
    },
    settle: () => site.compact(),
  };
}

function folderUploads(site: Site): Workload {
  let bytes = 0;
  return {
    async event() {
      const before = bytes;
      await site.client.put('key', 'v');
      const hasGrown = async () => (bytes = await site.metric('quoin_backup_uploaded_bytes_total')) > before;
      await eventually(hasGrown, { pollMs: 30 });
    },
    settle: () => site.compact(),
  };
}

const traced: Setup = {
  size: 1,
  flags: ({ collector }) => [...collector.flags, '--distributed-tracing-sampling-rate=1000000'],
};

function traces(site: Site): Workload {
  const { client, collector } = site;
  let round = 0;
  return {
    event: (n) => (n % 2 === 0 ? client.put('key', 'v') : client.get('key')),
    async settle() {
      await site.compact();
      const key = `end of round ${round++}`;
      await client.get(key);
      await eventually(() => collector.exports.splice(0).some((spans) => spans.includes(key)), {
        timeoutMs: 15_000,
        pollMs: 50,
      });
    },
  };
}

/** The log is in the data directory, so that its files are counted. */
const auditLogOf = ({ member }: Site): string => join(member.dataDir, 'audit.log');
const audited: Setup = {
  size: 1,
  flags: (site) => [`--audit-log=${auditLogOf(site)}`, '--audit-reads=*', '--audit-log-max-size=1'],
};

/** Reads long keys until another file has the log's name. */
function rotations(site: Site): Workload {
  const inode = (): number => statSync(auditLogOf(site)).ino;
  const read = (n: number) => site.client.get(`${n}`.padEnd(1000, '.'));
  return {
    event() {
      const before = inode();
      return eventually(() => repeat(read, 50, 50).then(() => inode() !== before), { pollMs: 0 });
    },
  };
}

const bucketUrl = ({ bucket }: Site): string => bucket.url;
const OFTEN = ['--backup-interval=20ms', '--backup-retention=2s'];

export const FEATURE_KINDS: readonly Kind[] = [
  { name: 'logins', setup: simpleTokens, events: 200, parallel: 8, prepare: logins },
  { name: 'users', setup: simpleTokens, events: 50, prepare: users },
  { name: 'jwt-logins', setup: signedTokens, events: 200, parallel: 8, prepare: logins },
  {
    name: 's3-uploads',
    setup: backedUp(1, bucketUrl, '--backup-interval=50ms'),
    events: 32,
    prepare: (site) => uploads(site, '/log/'),
  },
  {
    name: 's3-bases',
    setup: backedUp(1, bucketUrl, ...OFTEN, '--backup-base-interval=100ms'),
    events: 10,
    prepare: (site) => uploads(site, '/bases/'),
  },
  {
    name: 'folder-uploads',
    setup: backedUp(1, () => tempDir('archive'), ...OFTEN, '--backup-base-interval=1s'),
    events: 32,
    prepare: folderUploads,
  },
  { name: 'traces', setup: traced, events: 1000, parallel: 20, prepare: traces },
  { name: 'audit-rotations', setup: audited, events: 10, prepare: rotations },
  // The followers ask the leader about its uploads.
  {
    name: 'backup-polls',
    setup: backedUp(3, bucketUrl, '--backup-interval=200ms'),
    events: 30,
    prepare: (site) => uploads(site, '/log/'),
  },
];
