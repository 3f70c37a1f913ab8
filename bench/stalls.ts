/**
 * How long one request on very many keys holds up all others, by kind of request: the longest wait of a small get meanwhile,
 * and of Quoin on Linux the processor time of the longest turn of its event loop, which other programs hardly change.
 *
 * usage: npm run bench:stalls -- [--etcd PATH] [--quoin PATH] [--rounds 3] [--keys 1000000] [--only reads|deletes|more|leases]
 *
 * Of each kind the table has the least of the rounds' longest waits: what else the machine does adds to the others. With
 * `--etcd` the same requests are sent to a real etcd, too.
 */
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import type { LoadConnection } from '../src/clients/bench/index.js';
import { Status } from '../src/rpc/transport/index.js';
import {
  CompactionRequest,
  DefragmentRequest,
  DeleteRangeRequest,
  HashKVRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  LeaseTimeToLiveRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  SortOrder,
  SortTarget,
  StatusRequest,
  StatusResponse,
  TxnRequest,
  WatchCreateRequest,
  WatchRequest,
} from '../src/rpc/wire/index.js';
import { findServer, sleep, tempDir } from '../tests/support/harness/index.js';
import { Contender } from './contender.js';
import { Pulse } from './pulse.js';
import { formatColumns } from './samples.js';
import { LONG_MS } from './turn-meter.js';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    keys: { type: 'string', default: '1000000' },
    only: { type: 'string', default: '' },
  },
});

const KEYS = Number(flags.keys);
const VALUE = new Uint8Array(100).fill(0x76);
const TXN_PUTS = 128;
const WRITERS = 16;
const TIMEOUT_MS = 300_000;
/** What a request leaves behind, such as commits of the backend, is its own, too. */
const SETTLE_MS = 1500;
const LEASE = 4711n;

/** All keys have 16 bytes. */
const keyOf = (prefix: string, i: number): Uint8Array =>
  encodeUtf8(`${prefix}/${String(i).padStart(14, '0')}`);
const interval = (prefix: string) => ({ key: encodeUtf8(`${prefix}/`), rangeEnd: encodeUtf8(`${prefix}0`) });

interface Scene {
  readonly connection: LoadConnection;
  /** Resolves with the response; fails unless the status is OK. */
  ask(path: string, message: Uint8Array): Promise<Uint8Array>;
}

interface Kind {
  readonly name: string;
  run(scene: Scene): Promise<unknown>;
}

function ask(connection: LoadConnection, path: string, message: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const done = (status: number, text: string, response: Uint8Array, start: number, end: number): void => {
      if (status === Status.OK) resolve(response.subarray(start, end));
      else reject(new Error(`${path}: ${status} ${text}`));
    };
    connection.unary(path, message, undefined, done, TIMEOUT_MS);
  });
}

const range = (name: string, request: Partial<RangeRequest>): Kind => ({
  name,
  run: ({ ask }) =>
    ask(
      '/etcdserverpb.KV/Range',
      RangeRequest.toBytes(RangeRequest.create({ ...interval('a'), ...request })),
    ),
});

const txn = (name: string, request: Partial<TxnRequest>): Kind => ({
  name,
  run: ({ ask }) => ask('/etcdserverpb.KV/Txn', TxnRequest.toBytes(TxnRequest.create(request))),
});

const rangeOp = (request: Partial<RangeRequest> = {}): RequestOp =>
  RequestOp.create({ requestRange: RangeRequest.create({ ...interval('a'), ...request }) });
const putOp = (key: Uint8Array, lease = 0n): RequestOp =>
  RequestOp.create({ requestPut: PutRequest.create({ key, value: VALUE, lease }) });
const deleteOp = (prefix: string): RequestOp =>
  RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create(interval(prefix)) });

function load(name: string, prefix: string, lease = 0n): Kind {
  return {
    name,
    async run({ ask }) {
      let next = 0;
      const write = async (): Promise<void> => {
        while (next < KEYS) {
          const from = next;
          next += TXN_PUTS;
          const count = Math.min(KEYS, next) - from;
          const success = Array.from({ length: count }, (_, i) => putOp(keyOf(prefix, from + i), lease));
          await ask('/etcdserverpb.KV/Txn', TxnRequest.toBytes(TxnRequest.create({ success })));
        }
      };
      await Promise.all(Array.from({ length: WRITERS }, write));
    },
  };
}

const deleteRange = (name: string, prefix: string, prevKv = false): Kind => ({
  name,
  run: ({ ask }) =>
    ask(
      '/etcdserverpb.KV/DeleteRange',
      DeleteRangeRequest.toBytes(DeleteRangeRequest.create({ ...interval(prefix), prevKv })),
    ),
});

/** From the beginning, until all changes of the prefix have come. */
const watch = (name: string, prefix: string, events: number): Kind => ({
  name,
  async run({ connection }) {
    await watched(connection, prefix, 1, events);
  },
});

/** Resolves when about as many bytes have come as the events have. */
function watched(
  connection: LoadConnection,
  prefix: string,
  startRevision: number,
  events: number,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const stream = connection.stream('/etcdserverpb.Watch/Watch');
    let left = events * 16;
    stream.onStatus = (status, text) => reject(new Error(`a watch ended: ${status} ${text}`));
    stream.onMessage = (_message, start, end) => {
      left -= end - start;
      if (left > 0) return;
      stream.onStatus = undefined;
      stream.cancel();
      resolve();
    };
    const createRequest = WatchCreateRequest.create({ ...interval(prefix), startRevision });
    const request = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
    stream.send(request, 0, request.length);
  });
}

async function revisionOf({ ask }: Scene): Promise<number> {
  const status = await ask('/etcdserverpb.Maintenance/Status', StatusRequest.toBytes({}));
  return StatusResponse.decode(status).header!.revision;
}

const compaction: Kind = {
  name: 'compaction of all that was deleted',
  async run(scene) {
    const request = CompactionRequest.create({ revision: await revisionOf(scene), physical: true });
    await scene.ask('/etcdserverpb.KV/Compact', CompactionRequest.toBytes(request));
  },
};

const leaseRevoke: Kind = {
  name: 'revocation of a lease of all keys',
  run: ({ ask }) =>
    ask(
      '/etcdserverpb.Lease/LeaseRevoke',
      LeaseRevokeRequest.toBytes(LeaseRevokeRequest.create({ id: LEASE })),
    ),
};

const leaseGrant: Kind = {
  name: 'grant of a lease',
  run: ({ ask }) =>
    ask(
      '/etcdserverpb.Lease/LeaseGrant',
      LeaseGrantRequest.toBytes(LeaseGrantRequest.create({ id: LEASE, ttl: 100_000 })),
    ),
};

const leaseKeys: Kind = {
  name: 'keys of a lease',
  run: ({ ask }) =>
    ask(
      '/etcdserverpb.Lease/LeaseTimeToLive',
      LeaseTimeToLiveRequest.toBytes(LeaseTimeToLiveRequest.create({ id: LEASE, keys: true })),
    ),
};

/** A watcher at the front gets all of it as one revision. */
const watchedDelete: Kind = {
  name: 'delete, watched',
  async run(scene) {
    const seen = watched(scene.connection, 'b', 0, KEYS);
    await sleep(100);
    await deleteRange('', 'b').run(scene);
    await seen;
  },
};

const hash = (name: string): Kind => ({
  name,
  run: ({ ask }) => ask('/etcdserverpb.Maintenance/HashKV', HashKVRequest.toBytes(HashKVRequest.create({}))),
});

const defragmentation: Kind = {
  name: 'defragmentation',
  run: ({ ask }) => ask('/etcdserverpb.Maintenance/Defragment', DefragmentRequest.toBytes({})),
};

/** Each on a server of its own; what one kind leaves behind is what the next one needs. */
const SCENES: Readonly<Record<string, readonly Kind[]>> = {
  reads: [
    load('load by transactions of 128 puts', 'a'),
    range('range', {}),
    range('range, keys only', { keysOnly: true }),
    range('count', { countOnly: true }),
    range('range by value, descending', { sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.VALUE }),
    range('range by value, limit 1', {
      sortOrder: SortOrder.DESCEND,
      sortTarget: SortTarget.VALUE,
      limit: 1,
    }),
    range('range by mod revision, keys only', {
      sortOrder: SortOrder.DESCEND,
      sortTarget: SortTarget.MOD,
      keysOnly: true,
    }),
    range('range from a mod revision on, limit 10', { minModRevision: 5000, limit: 10 }),
    txn('transaction: range', { success: [rangeOp()] }),
    txn('transaction: put and range', { success: [putOp(keyOf('a', 0)), rangeOp()] }),
    txn('transaction: put and count', { success: [putOp(keyOf('a', 0)), rangeOp({ countOnly: true })] }),
    hash('checksum (HashKV)'),
    watch('watch of all changes from the first on', 'a', KEYS * 8),
  ],
  deletes: [
    load('', 'a'),
    deleteRange('delete', 'a'),
    {
      name: 'range at a revision before the delete',
      run: async (scene) => range('', { revision: (await revisionOf(scene)) - 1 }).run(scene),
    },
    hash('checksum after the delete'),
    compaction,
    defragmentation,
  ],
  more: [
    load('', 'b'),
    watchedDelete,
    load('', 'b'),
    deleteRange('delete with previous values', 'b', true),
    load('', 'b'),
    txn('transaction: delete and put', { success: [deleteOp('b'), putOp(keyOf('c', 0))] }),
  ],
  leases: [leaseGrant, load('load with a lease', 'd', LEASE), leaseKeys, leaseRevoke],
};

interface Stall {
  readonly waitMs: number;
  /** 0 if none was long. */
  readonly turnMs: number;
}

/** Where `turn-meter.js` writes, in the server. */
const TURNS_FILE = join(tempDir('stalls'), 'turns');

const CAN_METER = process.platform === 'linux';

/** Makes every Quoin that is started from now on measure its turns. */
function meterTurns(): void {
  if (!CAN_METER) return;
  const meter = fileURLToPath(new URL('turn-meter.js', import.meta.url));
  process.env['TURNS_FILE'] = TURNS_FILE;
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --import ${meter}`;
}

/** Since the last call. */
function takeLongestTurnMs(): number {
  if (!existsSync(TURNS_FILE)) return 0;
  const turns = readFileSync(TURNS_FILE, 'latin1').trim().split('\n');
  rmSync(TURNS_FILE);
  return turns.reduce((longest, turn) => Math.max(longest, Number(turn)), 0);
}

function turnText(turnMs: number): string {
  if (!CAN_METER) return '-';
  return turnMs === 0 ? `< ${LONG_MS}` : turnMs.toFixed(1);
}

/** Adds each kind's longest wait and turn of this round. */
async function round(
  contender: Contender,
  kinds: readonly Kind[],
  stalls: Map<string, Stall>,
): Promise<void> {
  const connection = await contender.connect();
  const scene: Scene = { connection, ask: (path, message) => ask(connection, path, message) };
  const pulse = await Pulse.of(contender.leaderEndpoint);
  for (const kind of kinds) {
    await pulse.takeLongestMs();
    takeLongestTurnMs();
    await kind.run(scene);
    await sleep(SETTLE_MS);
    const waitMs = await pulse.takeLongestMs();
    const turnMs = takeLongestTurnMs();
    if (kind.name === '') continue;
    const before = stalls.get(kind.name);
    stalls.set(kind.name, {
      waitMs: Math.min(before?.waitMs ?? Number.POSITIVE_INFINITY, waitMs),
      turnMs: Math.min(before?.turnMs ?? Number.POSITIVE_INFINITY, turnMs),
    });
  }
  await pulse.stop();
  connection.close();
}

async function measure(label: string, program: string): Promise<Map<string, Stall>> {
  const stalls = new Map<string, Stall>();
  for (let i = 0; i < Number(flags.rounds); i++) {
    for (const [name, kinds] of Object.entries(SCENES)) {
      if (!name.includes(flags.only)) continue;
      const contender = await Contender.launch(label, program, 1);
      try {
        await round(contender, kinds, stalls);
      } finally {
        await contender.stop();
      }
    }
  }
  return stalls;
}

async function main(): Promise<void> {
  const quoin = flags.quoin ?? findServer('quoin');
  if (quoin === undefined) throw new Error('there is no bin/quoin here');
  meterTurns();
  const own = await measure('quoin', quoin);
  const lines = [...own].map(([name, { waitMs, turnMs }]) => [name, turnText(turnMs), waitMs.toFixed(1)]);
  const head = ['', "quoin's longest iteration, CPU", 'longest wait: quoin'];
  if (flags.etcd !== undefined) {
    const etcd = statSync(flags.etcd).isDirectory() ? join(flags.etcd, 'etcd') : flags.etcd;
    const others = await measure('etcd', etcd);
    head.push('etcd');
    for (const line of lines) line.push(others.get(line[0]!)!.waitMs.toFixed(1));
  }
  console.log(`A small get beside one request on ${KEYS.toLocaleString('en-US')} keys, ms:\n`);
  console.log(formatColumns([head, ...lines]));
}

try {
  await main();
} catch (error) {
  console.error(`bench:stalls: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
