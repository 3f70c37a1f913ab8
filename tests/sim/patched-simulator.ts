/**
 * The simulator over a product that is wrong in one place: a copy of the compiled sources with a piece of text replaced.
 * So the product needs no switch for it, and a patch that no longer fits fails instead of changing nothing.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { simulate } from '../../src/sim/index.js';
import type { simulateBackup } from './backup/backup-run.js';
import type { simulateFailover } from './failover/failover-run.js';

export interface Patch {
  /** Below `src`, without its extension. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface PatchedSimulator {
  readonly simulate: (
    options: Parameters<typeof simulate>[0] & { backup?: boolean; failover?: boolean },
  ) => ReturnType<typeof simulate>;
}

const SOURCES = fileURLToPath(new URL('../../src', import.meta.url));
/** Folders above the simulation, which it does not need. */
const LEFT_OUT = ['bench', 'client', 'cmd', 'node'];
/** Runs with a backup, a single incident or a script are driven from here, so these files must import the copy, too. */
const DRIVERS = ['backup', 'failover', 'environment.js', '../scenarios', '../support/unhooked-test.js'];

/** Fails if the product does not contain what is to be replaced, exactly once. */
export function assertFits({ file, find }: Patch): void {
  const parts = readFileSync(join(SOURCES, `${file}.js`), 'utf8').split(find);
  assert.equal(parts.length, 2, `${file} contains once: ${find}`);
}

function applyPatch(folder: string, { file, find, replace }: Patch): void {
  const path = join(folder, `${file}.js`);
  const text = readFileSync(path, 'utf8');
  const parts = text.split(find);
  assert.equal(parts.length, 2, `${file} contains once: ${find}`);
  writeFileSync(path, parts.join(replace));
}

/** Hands the simulator over the patched product to `use`, and removes it afterwards. */
export async function withPatches<T>(
  patches: readonly Patch[],
  use: (simulator: PatchedSimulator, folder: string) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'quoin-mutant-'));
  try {
    cpSync(SOURCES, join(folder, 'src'), {
      recursive: true,
      filter: (path) => {
        const [name] = relative(SOURCES, path).split(sep);
        return !LEFT_OUT.includes(name!) && !/\.(map|d\.ts|test\.js)$/.test(path);
      },
    });
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    for (const name of DRIVERS)
      cpSync(new URL(name, import.meta.url), join(folder, 'tests/sim', name), { recursive: true });
    for (const patch of patches) applyPatch(join(folder, 'src'), patch);
    const load = <T>(path: string): Promise<T> => import(pathToFileURL(join(folder, path)).href);
    const simulator: PatchedSimulator = {
      simulate: async ({ backup, failover, ...options }) => {
        if (backup) {
          const run = await load<{ simulateBackup: typeof simulateBackup }>('tests/sim/backup/backup-run.js');
          return run.simulateBackup(options.seed);
        }
        if (!failover) return (await load<PatchedSimulator>('src/sim/index.js')).simulate(options);
        const run = await load<{ simulateFailover: typeof simulateFailover }>(
          'tests/sim/failover/failover-run.js',
        );
        return run.simulateFailover(options.seed);
      },
    };
    return await use(simulator, folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
