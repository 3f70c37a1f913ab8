/** Where a {@link Scenario} is run: a server, and a client of one of the packages with a few keys. */
import { after, before } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { MemberProcess, removeDir, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { fill, type Package, type Scenario } from './scenarios.ts';

const REVISIONS = new Set(['revision', 'create_revision', 'mod_revision', 'start_revision']);
const IDS = new Set(['lease', 'ID']);

/** A value that two runs can have in common: revisions count from the scenario's beginning, and leases have no names. */
function comparable(value: unknown, base: number, key = ''): unknown {
  if (typeof value === 'string' && value !== '0') {
    if (REVISIONS.has(key)) return `${Number(value) - base} after the beginning`;
    if (IDS.has(key) && /^\d{10,}$/.test(value)) return 'an id';
  }
  if (Buffer.isBuffer(value)) return `buffer ${value.toString('hex')}`;
  if (Array.isArray(value)) return value.map((element) => comparable(element, base));
  if (value === null || typeof value !== 'object') return value;
  const entries = Object.entries(value).map(([name, field]) => [name, comparable(field, base, name)]);
  return Object.fromEntries(entries);
}

/**
 * The original's leases, locks and watches go on with their timers when the client is closed, for ever: no timer may keep
 * the process from its end.
 */
export function releaseTimers(): void {
  const { setTimeout: setTimer, setInterval: setRepeated } = globalThis;
  const released = (set: (...values: never[]) => NodeJS.Timeout) =>
    Object.assign((...values: never[]) => set(...values).unref(), set);
  Object.assign(globalThis, { setTimeout: released(setTimer), setInterval: released(setRepeated) });
}

export interface Target {
  readonly endpoint: string;
  close(): Promise<unknown>;
}

export async function openQuoin(): Promise<Target> {
  const server = await startServer({ memory: true });
  return { endpoint: server.endpoints[0]!, close: () => server.close() };
}

export async function openEtcd(path: string): Promise<Target> {
  const member = await MemberProcess.launch('etcd', { path });
  return {
    endpoint: member.endpoint,
    async close() {
      await member.stop('SIGKILL');
      removeDir(member.dataDir);
    },
  };
}

/** Opens the server before the tests of a suite, and closes it behind them. */
export function stageOn(
  open: () => Promise<Target>,
): (etcd3: Package, scenario: Scenario) => Promise<unknown> {
  let target: Target;
  let awake: NodeJS.Timeout;
  before(async () => {
    awake = setInterval(() => {}, WAIT_TIMEOUT_MS);
    awake.ref();
    target = await open();
  });
  after(async () => {
    await target.close();
    clearInterval(awake);
  });
  return async (etcd3, scenario) => {
    const hosts = target.endpoint;
    const client = new etcd3.Etcd3({ hosts });
    try {
      await client.delete().all();
      await fill(client);
      const { header } = await client.get('a').exec();
      return comparable(await scenario({ etcd3, client, hosts }), Number(header.revision));
    } finally {
      client.close();
    }
  };
}
