export { Profiling, type ProfilingOptions } from './profiling.js';
