/**
 * Serves CPU and heap profiles under `/debug/pprof/`, in the format that `go tool pprof` reads.
 *
 * Start with `profiling.ts`, which has the HTTP endpoints. `v8-profilers.ts` runs V8's sampling profilers, and `pprof.ts`
 * converts their output.
 */

export { Profiling, type ProfilingOptions } from './profiling.ts';
