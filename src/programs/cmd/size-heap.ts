/** Sizes a member's heap and sets its name. `bin/quoin.cjs` calls this before it loads the member, which is then loaded only once. */
import { readFileSync, statSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { parseFlags } from '../../base/flags/go-flags.ts';
import { heapWantedFor } from '../../base/memory/index.ts';
import { fileText } from '../../base/stdx/index.ts';
import { KNOWN_FLAGS } from '../../host/config/flags/flag-aliases.ts';
import { parseMemoryLimit } from '../../host/config/memory-limit.ts';
import { configFileOf, variableValue } from '../../host/config/resolved-flags.ts';
import { enlargeHeap, lacksName, mayEnlargeHeap, takeName } from '../../host/node/runtime/execute-again.ts';
import { heapLimitBytes } from '../../host/node/runtime/heap-limit.ts';
import { readMemory } from '../../host/node/runtime/memory-limit.ts';

const FLAG = 'memory-limit';

/** A second start of Node.js is not worth a few percent. The default on a large machine is that close to the most that is wanted. */
const hasHeapFor = (memoryBytes: number): boolean => heapLimitBytes() >= 0.97 * heapWantedFor(memoryBytes);

/** Resolves with the text of `--memory-limit`, or with undefined if the command runs no member. */
async function statedLimit(): Promise<string | undefined> {
  const parsed = parseFlags(KNOWN_FLAGS, process.argv.slice(2));
  if (parsed.help || parsed.rest.length > 0 || parsed.given.has('version')) return undefined;
  const path = configFileOf(parsed, process.env);
  if (path === undefined) return String(parsed.given.get(FLAG) ?? variableValue(process.env, FLAG) ?? '');
  // A pipe can be read only once.
  if (!statSync(path).isFile()) return '';
  const text = fileText(readFileSync(path)) ?? '';
  if (!text.toLowerCase().includes(FLAG)) return '';
  const { parseConfigFile } = await import('../../host/config/config-file.ts');
  return String(parseConfigFile(text, path).values.get(FLAG) ?? '');
}

/** Resolves if the heap stays as it is. Otherwise the process starts again. */
async function sizeHeap(): Promise<void> {
  if (!mayEnlargeHeap() || hasHeapFor(Number.MAX_SAFE_INTEGER)) return;
  let statedBytes: number | undefined;
  try {
    const text = await statedLimit();
    if (text === undefined) return;
    statedBytes = parseMemoryLimit(text);
  } catch {
    // The member reports what is wrong with its configuration.
    return;
  }
  const { bytes } = readMemory(statedBytes);
  if (hasHeapFor(bytes)) return;
  // A signal that has been caught would be lost, so its handler runs first.
  await setImmediate();
  enlargeHeap(heapWantedFor(bytes));
}

/** Resolves unless the process starts again. */
export async function prepareProcess(): Promise<void> {
  await sizeHeap();
  if (!lacksName()) return;
  await setImmediate();
  takeName();
}
