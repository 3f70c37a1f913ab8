/**
 * A load generator for Quoin and etcd, with the commands, flags and report format of etcd's `benchmark` tool.
 *
 * Start with `run.ts`, which goes from the command line to the exit code. `options.ts` defines the commands,
 * `session.ts` opens the connections, `workloads.ts` and `watch-workload.ts` define the requests, and `closed-loop.ts`
 * sends them. `measurement.ts` collects the latencies, and `report.ts` prints them.
 */
export { Histogram, type HistogramRow } from './histogram.ts';
export { COMPACT, call, PUT, RANGE, STATUS, TXN } from './kv-calls.ts';
export { ProgressBar, type ProgressOutput } from './progress-bar.ts';
export type { JsonReport } from './report.ts';
export { encodePut, encodeRange, PUT_PATH, RANGE_PATH, TXN_PATH } from './requests.ts';
export {
  CallError,
  type Connect,
  callUnary,
  type Endpoint,
  type LoadConnection,
  type LoadStream,
  type LoadTls,
  type Metadata,
  parseEndpoint,
  type UnaryDone,
} from './rpc.ts';
export { type BenchPorts, runBench } from './run.ts';
export { prefixEnd } from './workloads.ts';
