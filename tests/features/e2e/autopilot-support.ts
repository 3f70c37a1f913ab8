/** Helpers for tests of members that lose their data or run with `--autopilot`. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Condition, parseReport, REPORT_HEADER } from '../../../src/member/lifecycle/index.ts';
import {
  type ClusterOptions,
  ClusterProcess,
  etcdctlFlags,
  eventually,
  httpGet,
  type MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  type TlsAccess,
} from '../../support/harness/index.ts';

export const FAST = ['--heartbeat-interval=50', '--election-timeout=400'];

/** Prepares a cluster that is killed when the test ends. */
export async function prepare(t: TestContext, options: ClusterOptions = {}): Promise<ClusterProcess> {
  const cluster = await ClusterProcess.prepare('quoin', {
    ...options,
    flags: [...FAST, ...(options.flags ?? [])],
  });
  t.after(() => cluster.stop());
  return cluster;
}

export async function loseDisk(member: MemberProcess): Promise<void> {
  if (member.isRunning) await member.kill9();
  rmSync(member.dataDir, { recursive: true });
}

/** The folders of the copies that a member has made. */
export function copiesOf({ dataDir }: MemberProcess): string[] {
  const folder = join(dataDir, 'member/copies');
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

export async function conditionOf({ peerUrl }: MemberProcess): Promise<Condition> {
  const response = await fetch(`${peerUrl}/members`, { signal: AbortSignal.timeout(3000) });
  await response.arrayBuffer();
  return parseReport(response.headers.get(REPORT_HEADER) ?? undefined)!.condition!;
}

export function logs(member: MemberProcess, pattern: RegExp): Promise<void> {
  return eventually(() => assert.match(member.log, pattern));
}

/** Runs quoinctl, which must succeed, and returns its output. */
export async function ctl(member: MemberProcess, ...words: string[]): Promise<string> {
  const flags = [
    `--endpoints=${member.clientUrl}`,
    ...(member.tls === undefined ? [] : etcdctlFlags(member.tls)),
  ];
  const { code, stdout, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin', 'quoinctl'), [
    ...flags,
    ...words,
  ]);
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

export interface Listed {
  readonly id: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

export async function listedBy(member: MemberProcess, tls?: TlsAccess): Promise<Listed[]> {
  const { body } = await httpGet(`${member.peerUrl}/members`, 3000, tls);
  return JSON.parse(body.replaceAll(/"id":(\d+)/g, '"id":"$1"')) as Listed[];
}

/** Waits until exactly these members are started voters, in the view of each. Returns their ids. */
export async function settled(members: readonly MemberProcess[], tls?: TlsAccess): Promise<string[]> {
  const check = async (member: MemberProcess): Promise<string[]> => {
    const voters = (await listedBy(member, tls)).filter((each) => !each.isLearner && each.clientURLs?.length);
    assert.deepEqual(
      voters.map(({ name, peerURLs }) => `${name} ${peerURLs}`).sort(),
      members.map(({ name, peerUrl }) => `${name} ${peerUrl}`).sort(),
    );
    return members.map(({ name }) => voters.find((each) => each.name === name)!.id);
  };
  try {
    return await eventually(async () => (await Promise.all(members.map(check)))[0]!);
  } catch (error) {
    const tails = members.map(({ name, log }) => `--- ${name}\n${log.slice(-2500)}`);
    throw new Error(`${(error as Error).message}\n${tails.join('\n')}`);
  }
}
