/**
 * A load generator for Quoin and etcd, with the commands, flags and report format of etcd's `benchmark` tool.
 *
 * Start with `run.ts`, which goes from the command line to the exit code. `options.ts` defines the commands,
 * `session.ts` opens the connections, `workloads.ts` and `watch-workload.ts` define the requests, and `closed-loop.ts`
 * sends them. `measurement.ts` collects the latencies, and `report.ts` prints them.
 */
export { Histogram, type HistogramRow } from './histogram.js';
export { COMPACT, call, PUT, RANGE, STATUS, TXN } from './kv-calls.js';
export { ProgressBar, type ProgressOutput } from './progress-bar.js';
export type { JsonReport } from './report.js';
export { encodePut, encodeRange, PUT_PATH, RANGE_PATH, TXN_PATH } from './requests.js';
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
} from './rpc.js';
export { type BenchPorts, runBench } from './run.js';
export { prefixEnd } from './workloads.js';
