/** The loads of the comparison: h2load with 1,000 calls in flight on 100 connections, quoin-bench, and etcd's Go client. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { decodeUtf8, EMPTY_BYTES, encodeUtf8, Prng } from '../src/base/stdx/index.ts';
import {
  callUnary,
  encodePut,
  encodeRange,
  type JsonReport,
  PUT_PATH,
  RANGE_PATH,
  TXN_PATH,
} from '../src/clients/bench/index.ts';
import {
  Compare,
  CompareResult,
  CompareTarget,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../src/rpc/wire/index.ts';
import { sleep } from '../tests/support/harness/index.ts';
import type { Contender } from './contender.ts';
import { goProgram } from './go-program.ts';
import { grpcFrame, type H2loadRun, runH2load } from './h2load.ts';
import { cpuSeconds } from './process-usage.ts';

/** A server under load. */
export type LoadTarget = Pick<Contender, 'label' | 'leaderEndpoint' | 'pids' | 'connect'> &
  Partial<Pick<Contender, 'caFile'>>;

export interface LoadContext {
  readonly contender: LoadTarget;
  readonly key: Uint8Array;
  /** The value of `key`, and of puts. */
  readonly value: Uint8Array;
  /** A folder for files of the load. */
  readonly work: string;
  /** About how long a load shall last against etcd. */
  readonly seconds: number;
}

export interface LoadResult {
  readonly perSecond: number;
  /** Processor time of all servers, per request. */
  readonly cpuMicros: number;
  /** As the clients saw it; unknown for h2load, which keeps no percentiles. */
  readonly latencyMs: { readonly p50: number; readonly p99: number } | undefined;
}

export interface Load {
  readonly name: string;
  run(context: LoadContext): Promise<LoadResult>;
}

/** h2load's load: calls in flight are the product. */
const CONNECTIONS = 100;
const STREAMS = 10;

/** A server's writes in the background (commits, compaction) follow within this time. */
const SETTLE_MS = 300;

/** Requests that etcd answers in a second or so on two cores; a count gives both sides the same work. */
const PUTS_PER_SECOND = 30_000;
const MANY_CLIENTS_PER_SECOND = 20_000;
const ONE_CLIENT_PER_SECOND = 1_500;

/** Fewer than etcd answers in a second, because each stays in the database. */
const LARGE_PUTS_PER_SECOND = 50;
const LARGE_VALUE_BYTES = 1_000_000;
const LARGE_CONNECTIONS = 4;

const BENCH_PROGRAM = fileURLToPath(new URL('../bin/quoin-bench', import.meta.url));

type RequestKind = 'serializable range' | 'linearizable range' | 'put' | 'compare and put';

const isWrite = (kind: RequestKind): boolean => kind === 'put' || kind === 'compare and put';

const urlOf = ({ caFile, leaderEndpoint }: LoadTarget): string =>
  `${caFile === undefined ? 'http' : 'https'}://${leaderEndpoint}`;

/** Runs a load; `charge` is the servers' processor time for it, in microseconds. */
async function charged<R>(
  { pids }: LoadTarget,
  run: () => Promise<R>,
): Promise<{ readonly result: R; readonly charge: number }> {
  await sleep(SETTLE_MS);
  const before = cpuSeconds(pids);
  const result = await run();
  await sleep(SETTLE_MS);
  return { result, charge: (cpuSeconds(pids) - before) * 1e6 };
}

export function requestOf(
  kind: RequestKind,
  context: Pick<LoadContext, 'key' | 'value'>,
): { readonly path: string; readonly bytes: Uint8Array } {
  const { key, value } = context;
  if (kind === 'put') return { path: PUT_PATH, bytes: encodePut(key, value) };
  if (kind === 'compare and put') return { path: TXN_PATH, bytes: compareAndPut(key, value) };
  const bytes = encodeRange({
    key: context.key,
    rangeEnd: EMPTY_BYTES,
    serializable: kind === 'serializable range',
    limit: 0,
    keysOnly: false,
    countOnly: false,
  });
  return { path: RANGE_PATH, bytes };
}

/** Kubernetes' own write. The condition always holds, so that all calls can be the same bytes. */
function compareAndPut(key: Uint8Array, value: Uint8Array): Uint8Array {
  const { GREATER } = CompareResult;
  const exists = Compare.create({ key, target: CompareTarget.VERSION, result: GREATER, version: 0 });
  const requestPut = PutRequest.create({ key, value });
  return TxnRequest.toBytes(
    TxnRequest.create({ compare: [exists], success: [RequestOp.create({ requestPut })] }),
  );
}

function h2loadOf(
  kind: RequestKind,
  connections = CONNECTIONS,
  streams = STREAMS,
  writesPerSecond = PUTS_PER_SECOND,
): Load {
  return {
    name: `h2load ${kind}`,
    async run(context) {
      const { path, bytes } = requestOf(kind, context);
      const bodyPath = join(context.work, `${kind.replace(' ', '-')}.bin`);
      writeFileSync(bodyPath, grpcFrame(bytes));
      const amount: Pick<H2loadRun, 'requests' | 'seconds'> = isWrite(kind)
        ? { requests: Math.max(connections, Math.ceil(writesPerSecond * context.seconds)) }
        : { seconds: Math.ceil(context.seconds) };
      const url = `${urlOf(context.contender)}${path}`;
      const lengthBefore = await responseLength(context.contender, path, bytes);
      const { result, charge } = await charged(context.contender, () =>
        runH2load({ url, bodyPath, connections, streams, ...amount }),
      );
      const lengthAfter = await responseLength(context.contender, path, bytes);
      // Revisions grow under puts, so a response's length lies between those of the calls before and after. What was
      // in flight at the end may have been counted in part.
      const bytesMin = result.done * lengthBefore;
      const bytesMax = (result.done + connections * streams) * lengthAfter;
      const complete = result.responseBytes >= bytesMin && result.responseBytes <= bytesMax;
      if (result.failed > 0 || result.done === 0 || !complete) {
        throw new Error(
          `${context.contender.label}, ${kind}: not all responses are OK: ${JSON.stringify(result)}`,
        );
      }
      return { perSecond: result.perSecond, cpuMicros: charge / result.done, latencyMs: undefined };
    },
  };
}

/** Bytes of the framed answer to one call, which must end with status OK. */
async function responseLength(contender: LoadTarget, path: string, request: Uint8Array): Promise<number> {
  const connection = await contender.connect();
  try {
    return 5 + (await callUnary(connection, path, request)).length;
  } finally {
    connection.close();
  }
}

function quoinBenchOf(kind: RequestKind, clients: number, conns: number): Load {
  return {
    name: `${clients} client${clients > 1 ? 's' : ''} ${kind}`,
    async run(context) {
      const total = Math.ceil(
        context.seconds * (clients === 1 ? ONE_CLIENT_PER_SECOND : MANY_CLIENTS_PER_SECOND),
      );
      const key = new TextDecoder().decode(context.key);
      const command =
        kind === 'put'
          ? ['put', `--val-size=${context.value.length}`]
          : ['range', key, `--consistency=${kind === 'serializable range' ? 's' : 'l'}`];
      const args = [
        `--endpoints=${context.contender.leaderEndpoint}`,
        `--cacert=${context.contender.caFile ?? ''}`,
        `--conns=${conns}`,
        `--clients=${clients}`,
        `--total=${total}`,
        '--json',
      ];
      const { result: report, charge } = await charged(context.contender, () =>
        runQuoinBench([...command, ...args]),
      );
      if (report.requests !== total) {
        const errors = JSON.stringify(report.errors);
        throw new Error(`${context.contender.label}, ${kind}: not all responses are OK: ${errors}`);
      }
      return {
        perSecond: report.requestsPerSecond,
        cpuMicros: charge / report.requests,
        latencyMs: { p50: report.latencyMs['p50']!, p99: report.latencyMs['p99']! },
      };
    },
  };
}

/** Its report. Failed calls make it exit with 1 and are in the report; without one its last words are thrown. */
function runQuoinBench(args: readonly string[]): Promise<JsonReport> {
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [BENCH_PROGRAM, ...args], (_, stdout, stderr) => {
      if (stdout.startsWith('{')) resolve(JSON.parse(stdout) as JsonReport);
      else reject(new Error(`quoin-bench ${args[0]}: ${stderr.trim()}`));
    });
  });
}

/** One client of etcd's Go library with many goroutines on its one connection, as in a Kubernetes API server. */
function goClientOf(kind: 'linearizable range' | 'put'): Load {
  return {
    name: `Go client ${kind}`,
    async run({ contender, key, value, seconds }) {
      const args = [
        urlOf(contender),
        contender.caFile ?? '',
        kind,
        decodeUtf8(key),
        `${value.length}`,
        `${seconds}s`,
      ];
      const program = goProgram('load');
      const { result, charge } = await charged(contender, () => promisify(execFile)(program, args));
      const { done, perSecond, p50, p99 } = JSON.parse(result.stdout);
      return { perSecond, cpuMicros: charge / done, latencyMs: { p50, p99 } };
    },
  };
}

export const GO_LOADS: readonly Load[] = [goClientOf('linearizable range'), goClientOf('put')];

export const LOADS: readonly Load[] = [
  h2loadOf('serializable range'),
  h2loadOf('linearizable range'),
  h2loadOf('put'),
  h2loadOf('compare and put'),
  quoinBenchOf('linearizable range', 1, 1),
  quoinBenchOf('serializable range', 1, 1),
  quoinBenchOf('put', 1, 1),
  quoinBenchOf('linearizable range', 1000, 100),
  quoinBenchOf('serializable range', 1000, 100),
  quoinBenchOf('put', 1000, 100),
];

/** It leaves a large database behind, so it runs after the others. */
export const LARGE_PUTS: Load = {
  name: 'h2load put of 1 MB',
  run: (context) =>
    h2loadOf('put', LARGE_CONNECTIONS, 1, LARGE_PUTS_PER_SECOND).run({
      ...context,
      key: encodeUtf8('large'),
      value: new Prng(1).bytes(LARGE_VALUE_BYTES),
    }),
};
