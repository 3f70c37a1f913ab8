import { setFlagsFromString } from 'node:v8';
import { boundYoungGeneration } from '../../src/host/node/runtime/young-generation.ts';

/** By default V8 marks this process's heap every few seconds, and the pauses would count as the members' latency. */
export function quietCollections(): void {
  boundYoungGeneration(() => 8 * 1024 * 1024);
  setFlagsFromString('--heap-growing-percent=1000');
}
