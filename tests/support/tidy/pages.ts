import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_ROOT as root } from '../harness/repository.ts';

const FOLDERS = ['bench', 'deploy', 'docs', 'src', 'tests', 'web'];

function pagesIn(folder: string, recursive: boolean): string[] {
  return readdirSync(join(root, folder), { recursive, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md') && !path.includes('node_modules'))
    .map((path) => join(folder, path));
}

/** The repository's Markdown files, from its root. */
export const PAGES = [...pagesIn('.', false), ...FOLDERS.flatMap((folder) => pagesIn(folder, true))];
