/**
 * Serves CPU and heap profiles under `/debug/pprof/`, in the format that `go tool pprof` reads.
 *
 * Start with `profiling.ts`, which has the HTTP endpoints. `v8-profilers.ts` runs V8's sampling profilers, `pprof.ts`
 * converts their output, and `source-lines.ts` maps positions in the bundled program back to the source files.
 */

export { Profiling, type ProfilingOptions } from './profiling.js';
