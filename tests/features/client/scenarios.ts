/**
 * Scenarios of the client, each run against Quoin and against every etcd that is installed (`QUOIN_ETCD` names folders, as
 * PATH does). Scenarios of a subject share a server and a client, and each has keys of its own.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Client,
  type ClientOptions,
  connect,
  type Keyspace,
} from '../../../src/programs/exports/client.ts';
import {
  findEtcdServers,
  MemberProcess,
  type Program,
  removeDir,
  skipUnless,
  skipWithoutServer,
  versionOf,
} from '../../support/harness/index.ts';

export interface Stage {
  readonly client: Client;
  /** Below a prefix that no other scenario uses. */
  readonly keys: Keyspace<string>;
  /** The prefix. */
  readonly prefix: string;
  readonly member: MemberProcess;
  readonly program: Program;
  /** Of etcd, as a number: 3.5 is 305. Quoin counts as the newest. */
  readonly version: number;
  /** A further client of the same member, closed after the scenario. */
  connect(options?: ClientOptions): Client;
}

export type Scenarios = Readonly<Record<string, (stage: Stage) => Promise<void> | void>>;

interface Target {
  readonly name: string;
  readonly program: Program;
  readonly path?: string;
  readonly version: number;
}

const NEWEST = 307;

function targets(): Target[] {
  const found: Target[] = [{ name: 'quoin', program: 'quoin', version: NEWEST }];
  for (const path of findEtcdServers()) {
    const text = versionOf(path, ['--version']).replace('etcd Version: ', '');
    const [major, minor] = text.split('.').map(Number) as [number, number];
    found.push({ name: `etcd ${text}`, program: 'etcd', path, version: major * 100 + minor });
  }
  return found;
}

const ENOUGH_MS = 120_000;

/** Runs all scenarios of a subject against each server; `flags` are for the members. */
export function runScenarios(subject: string, scenarios: Scenarios, flags: readonly string[] = []): void {
  const servers = targets();
  for (const target of servers) {
    const skip = target.program === 'quoin' ? skipWithoutServer('quoin') : false;
    test(`${subject}, ${target.name}`, { skip, timeout: ENOUGH_MS }, async (t) => {
      const member = await MemberProcess.launch(target.program, {
        flags,
        ...(target.path === undefined ? {} : { path: target.path }),
      });
      const client = connect(member.endpoint);
      t.after(async () => {
        client.close();
        if (member.isRunning) await member.stop('SIGKILL');
        removeDir(member.dataDir);
      });
      let number = 0;
      for (const [name, run] of Object.entries(scenarios)) {
        const prefix = `s${++number}/`;
        const further: Client[] = [];
        const stage: Stage = {
          client,
          prefix,
          keys: client.prefix(prefix),
          member,
          program: target.program,
          version: target.version,
          connect: (options) => {
            const made = connect({ endpoints: member.endpoint, ...options });
            further.push(made);
            return made;
          },
        };
        await t.test(name, async () => {
          try {
            await run(stage);
          } finally {
            for (const each of further) each.close();
          }
        });
      }
    });
  }
  const hint = 'there is no etcd server (set QUOIN_ETCD to its folder)';
  if (servers.length === 1) test(`${subject}, etcd`, { skip: skipUnless(false, hint) }, () => {});
}

/** The error of a promise that must reject. */
export async function failureOf(promise: PromiseLike<unknown>): Promise<Error & Record<string, unknown>> {
  try {
    await promise;
  } catch (error) {
    assert.ok(error instanceof Error);
    return error as Error & Record<string, unknown>;
  }
  assert.fail('it should have failed');
}

/** The first items of an iterator, which stays open. */
export async function take<T>(items: AsyncIterator<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  while (taken.length < count) {
    const { done, value } = await items.next();
    if (done === true) break;
    taken.push(value);
  }
  return taken;
}
