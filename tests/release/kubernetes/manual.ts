/** Runs the commands of the chart's README as they are written. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHART, namespace, run } from './commands.ts';

/** The code blocks between a heading and the next one. */
export function blocksOf(heading: string, language = 'sh'): string[] {
  const sections = readFileSync(join(CHART, 'README.md'), 'utf8').split(/^#+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  assert.ok(section !== undefined, `the README has no section "${heading}"`);
  return [...section.matchAll(new RegExp(`^\`\`\`${language}\n([^\`]*)`, 'gm'))].map(([, text]) => text);
}

/** The folder in which the scenario's commands run. */
export const workFolder = (): string => `/var/lib/scenarios/${namespace()}`;

/** Runs one block, with the README's functions and the variables that the reader is told to set. Returns its output. */
export function followManual(
  heading: string,
  block: number,
  variables: Record<string, string> = {},
): Promise<string> {
  const commands = blocksOf(heading)[block];
  assert.ok(commands !== undefined, `"${heading}" has no block ${block}`);
  mkdirSync(workFolder(), { recursive: true });
  const settings = Object.entries({ CHART, ...variables }).map(([name, value]) => `${name}=${value}`);
  const script = [blocksOf('Save a snapshot')[0], blocksOf('Recovery')[0], commands].join('\n');
  return run('env', [`--chdir=${workFolder()}`, ...settings, 'bash', '-e', '-c', script]);
}
