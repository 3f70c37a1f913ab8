/**
 * The simulator over a product that is wrong in one place: a copy of its modules with a piece of text replaced.
 * So the product needs no switch for it, and a patch that no longer fits fails instead of changing nothing.
 */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { simulate } from '../../../src/simulation/sim/index.ts';
import { REPOSITORY_ROOT as ROOT } from '../../support/harness/repository.ts';
import type { simulateBackup } from './backup/backup-run.ts';
import type { simulateFailover } from './failover/failover-run.ts';
import type { simulateLatency } from './latency/latency-run.ts';

export interface Patch {
  /** Below `src`, without its extension. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface PatchedSimulator {
  readonly simulate: typeof simulate;
}

/** An import or re-export of one of our modules, unless it is only of types. */
const IMPORT = /^((?:import|export) (?!type )(?:\{[^}]*\} from |\* as \w+ from )?)'(\.[^']+)'/gm;

const pathOf = ({ file }: Patch): string => join(ROOT, 'src', `${file}.ts`);

function patched(text: string, { file, find, replace }: Patch): string {
  const parts = text.split(find);
  assert.equal(parts.length, 2, `${file} contains once: ${find}`);
  return parts.join(replace);
}

/** Fails if the product does not contain what is to be replaced, exactly once. */
export function assertFits(patch: Patch): void {
  patched(readFileSync(pathOf(patch), 'utf8'), patch);
}

const knownImports = new Map<string, string[]>();

function importsOf(path: string): string[] {
  let imports = knownImports.get(path);
  if (imports === undefined) {
    const matches = readFileSync(path, 'utf8').matchAll(IMPORT);
    imports = Array.from(matches, (match) => join(dirname(path), match[2]!));
    knownImports.set(path, imports);
  }
  return imports;
}

/** Returns the patched modules, and the modules through which `entry` imports them. */
function affectedBy(patches: readonly Patch[], entry: string): Set<string> {
  const importers = new Map<string, string[]>([[entry, []]]);
  for (const path of importers.keys()) {
    for (const imported of importsOf(path))
      importers.set(imported, [...(importers.get(imported) ?? []), path]);
  }
  const affected = new Set(patches.map(pathOf));
  for (const path of affected) for (const importer of importers.get(path) ?? []) affected.add(importer);
  assert.ok(affected.has(entry), `${relative(ROOT, entry)} imports a patched module`);
  return affected;
}

/**
 * Passes `use` the path of a copy of the module `entry` that imports the patched product. Only the affected modules are
 * copied, because copying and loading all of them takes longer than most simulations.
 */
export async function withPatches<T>(
  patches: readonly Patch[],
  entry: string,
  use: (copy: string) => Promise<T>,
): Promise<T> {
  const affected = affectedBy(patches, join(ROOT, entry));
  const folder = mkdtempSync(join(tmpdir(), 'quoin-mutant-'));
  const placeOf = (path: string): string => (affected.has(path) ? join(folder, relative(ROOT, path)) : path);
  try {
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    for (const path of affected) {
      const text = patches
        .filter((patch) => pathOf(patch) === path)
        .reduce(patched, readFileSync(path, 'utf8'))
        .replace(
          IMPORT,
          (_, start, name) => start + JSON.stringify(pathToFileURL(placeOf(join(dirname(path), name)))),
        );
      mkdirSync(dirname(placeOf(path)), { recursive: true });
      writeFileSync(placeOf(path), text);
    }
    return await use(join(folder, entry));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function loadPatched<T>(patches: readonly Patch[], entry: string): Promise<T> {
  return withPatches(patches, entry, (copy) => import(pathToFileURL(copy).href));
}

/** Loads the simulator for this kind of run over the patched product. */
export async function patchedSimulator(
  patches: readonly Patch[],
  { backup, failover, latency }: Partial<Record<'backup' | 'failover' | 'latency', boolean>>,
): Promise<PatchedSimulator> {
  if (backup) {
    const run = await loadPatched<{ simulateBackup: typeof simulateBackup }>(
      patches,
      'tests/simulated/sim/backup/backup-run.ts',
    );
    return { simulate: async ({ seed }) => run.simulateBackup(seed) };
  }
  if (failover) {
    const run = await loadPatched<{ simulateFailover: typeof simulateFailover }>(
      patches,
      'tests/simulated/sim/failover/failover-run.ts',
    );
    return { simulate: async ({ seed }) => run.simulateFailover(seed) };
  }
  if (latency) {
    const run = await loadPatched<{ simulateLatency: typeof simulateLatency }>(
      patches,
      'tests/simulated/sim/latency/latency-run.ts',
    );
    return { simulate: async ({ seed }) => run.simulateLatency(seed) };
  }
  return loadPatched(patches, 'src/simulation/sim/index.ts');
}
