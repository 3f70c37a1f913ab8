// Finds the test files, and selects among them. A file is named by the path of its source, with forward slashes.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root, SOURCE_FOLDERS } from './prepare.ts';

/** The flags of `npm test` that select files. */
interface Selection {
  readonly quick?: boolean;
  readonly slow?: boolean;
  readonly all?: boolean;
  readonly 'skip-slow'?: boolean;
  readonly except?: readonly string[];
}

const { folders, ownProcess }: { folders: Record<string, string>; ownProcess: string[] } = JSON.parse(
  readFileSync(join(root, 'tests/tiers.json'), 'utf8'),
);

/** The nearest folder that has a tier decides. */
export function tierOf(path: string): string {
  const folder = posix.dirname(path);
  if (folder === '.') return 'quick';
  return posix.basename(folder) === 'slow' ? 'slow' : (folders[folder] ?? tierOf(folder));
}

/** Unit tests and simulations neither start one of our programs nor import the package. */
export const needsBundles = (file: string): boolean =>
  /^tests\/(?!simulated\/(?:model|scenarios|sim)\/)/.test(file) && tierOf(file) !== 'quick';

export const needsOwnProcess = (file: string): boolean => ownProcess.some((start) => file.startsWith(start));

function testsBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : testsBelow(path);
    return path.endsWith('.test.ts') ? [path] : [];
  });
}

/** A part may leave out the group or `slow`: `tests/lab` is `tests/features/lab`. */
function contains(file: string, part: string): boolean {
  const paths = [file, file.replace('/slow/', '/')];
  return paths.some(
    (path) => path.includes(part) || path.replace(/^(src|tests)\/\w+\//, '$1/').includes(part),
  );
}

/** Takes the words and flags of `npm test`. */
export function selectTests(parts: readonly string[], flags: Selection): string[] {
  return SOURCE_FOLDERS.flatMap(testsBelow).filter((file) => {
    const tier = tierOf(file);
    if (flags['skip-slow'] && tier === 'slow') return false;
    if (flags.except?.some((part) => contains(file, part))) return false;
    if (parts.length > 0 || flags.slow || flags.quick)
      return (
        ((tier === 'quick' || tier === 'slow') && flags[tier]) || parts.some((part) => contains(file, part))
      );
    return flags.all || tier === 'quick' || tier === 'smoke';
  });
}
