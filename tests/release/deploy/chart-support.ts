/** Renders the Helm chart, and reads the result as a member would. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type parse, parseAllDocuments } from 'yaml';
import { readServerConfig, type ServerConfig } from '../../../src/host/config/server-config.ts';
import { REPOSITORY_ROOT, runCommand, tempDir } from '../../support/harness/index.ts';

export const CHART = join(REPOSITORY_ROOT, 'deploy/helm/quoin');
export const BITNAMI = `--values=${CHART}/values-bitnami.yaml`;

/** Rendered objects by kind and name, as in `Service/db-quoin`. */
export type Objects = Record<string, ReturnType<typeof parse>>;

/** Words that are not flags are values to set. */
export async function helm(
  command: readonly string[],
  words: readonly string[],
  chart = CHART,
): Promise<string> {
  const flags = words.map((word) => (word.startsWith('--') ? word : `--set=${word}`));
  const { code, stdout, stderr } = await runCommand('helm', [...command, chart, ...flags], {
    timeoutMs: 120_000,
  });
  if (code !== 0) throw new Error(stdout + stderr);
  return stdout;
}

export const render = (...words: string[]): Promise<Objects> => renderChart(CHART, words);

export async function renderChart(chart: string, words: readonly string[]): Promise<Objects> {
  const text = await helm(['template', '--namespace=apps', 'db'], words, chart);
  const objects = parseAllDocuments(text).map((document) => document.toJS());
  return Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}

export const setOf = (objects: Objects) =>
  Object.values(objects).find(({ kind }) => kind === 'StatefulSet').spec;

/** Gives a pod's variables to the server's own parser, and checks that every file that they name is mounted. */
export function configOf(objects: Objects, ordinal = 0): ServerConfig {
  const { env, volumeMounts } = setOf(objects).template.spec.containers[0];
  const size = join(tempDir('chart'), 'size');
  writeFileSync(size, '3');
  const environment: Record<string, string> = {};
  const pod = setOf(objects).serviceName.replace('headless', `${ordinal}`);
  for (const { name, value = '' } of env) {
    assert.equal(environment[name], undefined, `${name} is set twice`);
    for (const [folder] of value.matchAll(/\/etc\/quoin\/\w+|\/var\/\w+\/quoin/g)) {
      assert.ok(
        volumeMounts.some(({ mountPath }: { mountPath: string }) => mountPath === folder),
        `${folder} is not mounted`,
      );
    }
    environment[name] = /(SIZE|PASSWORD)_FILE$/.test(name) ? size : value.replace('$(POD_NAME)', pod);
  }
  const command = readServerConfig([], environment);
  assert.ok(command.kind === 'run');
  assert.deepEqual(
    command.flags.notes.filter(({ level }) => level !== 'info'),
    [],
  );
  return command.config;
}
