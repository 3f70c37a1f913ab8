/** The data that the commands work on, and the judge of a data directory. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connectRpc } from '../../../src/host/node/client/rpc-client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import {
  ALL_KEYS,
  archiveAt,
  archived,
  bytes,
  clientOf,
  lineOf,
  succeeds,
} from '../../features/backup/support.ts';
import { MemberProcess, tempDir } from '../../support/harness/index.ts';

export interface Source {
  /** Holds `saved.db`, `archive`, and the data directories `stopped`, `damaged` and `with-copy`. */
  readonly folder: string;
  /** Runs until the caller stops it. */
  readonly member: MemberProcess;
  /** The name of the copy in `with-copy`. */
  readonly copy: string;
  /** The {@link contentOf} all of them. */
  readonly content: string;
}

const KEYS = 10;
const VALUE_BYTES = 50_000;

async function contentOf(endpoints: readonly string[]): Promise<string> {
  const client = connectRpc({ endpoints: [...endpoints] });
  const { kvs } = await client.rpc.kv.range(ALL_KEYS).finally(() => client.close());
  return `${kvs.length} keys with hash ${createHash('sha1').update(kvs.map(lineOf).join()).digest('hex')}`;
}

/** Starts a member, and resolves with what it serves or with the error by which it refuses to. */
export async function served(dataDir: string, flags: Record<string, string> = {}): Promise<string | Error> {
  const options = { dataDir, listen: 'http://127.0.0.1:0', flags, startTimeoutMs: 60_000 };
  const server = await startServer(options).catch((error: Error) => error);
  return server instanceof Error ? server : contentOf(server.endpoints).finally(() => server.close());
}

export async function makeSource(): Promise<Source> {
  const folder = tempDir('source');
  const member = await MemberProcess.launch('quoin', { name: 'default' });
  const client = clientOf([member]);
  const { kv } = client.rpc;
  const copyTo = (name: string): void => cpSync(member.dataDir, `${folder}/${name}`, { recursive: true });
  const put = async (key: number, value: Uint8Array): Promise<number> =>
    (await kv.put({ key: bytes(`k${key}`), value })).header!.revision;
  // The overwritten values give a defragmentation something to free.
  let revision = 0;
  for (let i = 0; i < KEYS + 30; i++) revision = await put(i % KEYS, Buffer.alloc(VALUE_BYTES, `${i} `));
  await member.stop();
  await member.start();
  await kv.compact({ revision, physical: true });
  await member.stop();
  const earlierDatabase = readFileSync(`${member.dataDir}/member/snap/db`);
  member.addFlags(`--backup-url=${folder}/archive`, '--backup-interval=50ms');
  await member.start();
  await archived(await archiveAt(`${folder}/archive`), await put(KEYS, bytes('only in the log')));
  await kv.deleteRange({ key: bytes('the damaged entry') });
  client.close();
  await member.stop();
  for (const name of ['stopped', 'damaged', 'with-copy']) copyTo(name);
  writeFileSync(`${folder}/damaged/member/snap/db`, earlierDatabase);
  damage(`${folder}/damaged/member/wal`, 'the damaged entry');
  const said = await succeeds('quoinutl', ['copies', 'set-aside', `--data-dir=${folder}/with-copy`]);
  copyTo('with-copy');
  await member.start();
  await succeeds('quoinctl', [
    `--endpoints=${member.endpoint}`,
    '--dial-timeout=30s',
    'snapshot',
    'save',
    `${folder}/saved.db`,
  ]);
  return {
    folder,
    member,
    copy: /as copy (\S+)\./.exec(said)![1]!,
    content: await contentOf([member.endpoint]),
  };
}

function damage(walDir: string, text: string): void {
  const path = readdirSync(walDir)
    .map((name) => `${walDir}/${name}`)
    .find((each) => readFileSync(each).includes(text));
  assert.ok(path !== undefined, 'the log has the entry');
  const content = readFileSync(path);
  content[content.indexOf(text)]! ^= 1;
  writeFileSync(path, content);
}
