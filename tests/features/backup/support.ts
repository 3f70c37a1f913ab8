/** Helpers for the tests of backups. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Rpcs, rangeOfPrefix } from '../../../src/clients/client/index.ts';
import { parseLocation } from '../../../src/host/node/backup/location.ts';
import { openArchive } from '../../../src/host/node/backup/open-archive.ts';
import { connectRpc, type RpcClient } from '../../../src/host/node/client/rpc-client.ts';
import { type Archive, summarizeAll } from '../../../src/member/backup/index.ts';
import type { KeyValue } from '../../../src/rpc/wire/index.ts';
import {
  type CommandOptions,
  type CommandResult,
  eventually,
  httpGet,
  type MemberOptions,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
} from '../../support/harness/index.ts';

export const ALL_KEYS = rangeOfPrefix(new Uint8Array());
export const FAST_ELECTIONS = ['--heartbeat-interval=30', '--election-timeout=300', '--bcrypt-cost=4'];

export const bytes = (text: string): Uint8Array => Buffer.from(text);
export const text = (value: Uint8Array): string => Buffer.from(value).toString();

export const lineOf = (kv: KeyValue): string =>
  `${text(kv.key)}=${text(kv.value)} ${kv.createRevision} ${kv.modRevision} ${kv.version} ${kv.lease}`;

export function clientOf(members: readonly MemberProcess[], password?: string): RpcClient {
  const login = password === undefined ? {} : { user: { name: 'root', password } };
  return connectRpc({ endpoints: members.map(({ endpoint }) => endpoint), ...login });
}

export async function enableAuth(rpc: Rpcs, password: string): Promise<void> {
  await rpc.auth.userAdd({ name: 'root', password });
  await rpc.auth.roleAdd({ name: 'root' });
  await rpc.auth.userGrantRole({ user: 'root', role: 'root' });
  await rpc.auth.authEnable();
}

export function archiveAt(url: string, keyFile = ''): Promise<Archive> {
  return openArchive(parseLocation(url, {}), keyFile);
}

/** Waits until the archive can restore this revision. */
export function archived(archive: Archive, revision: number): Promise<void> {
  return eventually(async () => {
    const last = Math.max(...(await summarizeAll(archive)).map((each) => each.last.revision));
    assert.ok(last >= revision, `the archive ends at revision ${last}, before ${revision}`);
  });
}

export function tool(
  name: 'quoinctl' | 'quoinutl',
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  return runCommand(join(REPOSITORY_ROOT, 'bin', name), args, { timeoutMs: 90_000, ...options });
}

/** Runs a tool that must succeed, and resolves with its output. */
export async function succeeds(...call: Parameters<typeof tool>): Promise<string> {
  const { code, stdout, stderr } = await tool(...call);
  assert.equal(code, 0, `${call[1].join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

/** The flags that restore a data directory for this member. */
export function restoreFlagsOf({ name, dataDir, peerUrl, initialCluster }: MemberProcess): string[] {
  return [
    `--name=${name}`,
    `--data-dir=${dataDir}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${initialCluster}`,
  ];
}

/** Resolves with undefined if the member does not report the metric. */
export async function metricOf(member: MemberProcess, name: string): Promise<number | undefined> {
  const { body } = await httpGet(`${member.clientUrl}/metrics`, 5000, member.tls);
  const value = new RegExp(`^${name} (.*)$`, 'm').exec(body)?.[1];
  return value === undefined ? undefined : Number(value);
}

/** Starts a member that backs up often, with a client. Both end with the test. */
export async function backedUp(
  t: TestContext,
  url: string,
  flags: readonly string[] = [],
  options: MemberOptions = {},
) {
  const all = [...FAST_ELECTIONS, `--backup-url=${url}`, '--backup-interval=50ms', ...flags];
  const member = await MemberProcess.launch('quoin', { ...options, flags: all });
  const client = clientOf([member]);
  t.after(async () => {
    client.close();
    await member.kill9();
  });
  const put = async (key: string, value = 'v'): Promise<number> =>
    (await client.rpc.kv.put({ key: bytes(key), value: bytes(value) })).header!.revision;
  return { member, rpc: client.rpc, put };
}

export function logs(member: MemberProcess, pattern: RegExp): Promise<void> {
  return eventually(() => assert.match(member.log, pattern));
}

/** Runs a tool that must fail with this message. */
export async function fails(pattern: RegExp, ...call: Parameters<typeof tool>): Promise<CommandResult> {
  const result = await tool(...call);
  assert.match(result.stderr, pattern);
  assert.notEqual(result.code, 0);
  return result;
}
