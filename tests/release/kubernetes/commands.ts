/** The command-line tools of Kubernetes, and the steps of a scenario. Time limits allow for a very busy machine. */
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';

export const CHART = join(REPOSITORY_ROOT, 'deploy/helm/quoin');
export const ADMIN_CONFIG = '/etc/kubernetes/super-admin.conf';

const POD_TIMEOUT_MS = 600_000;

/** One block of the manual can restart all pods and then wait ten minutes for them. */
const COMMAND_TIMEOUT_MS = 900_000;

/** Scenarios run at the same time. Each has a namespace, which its commands get from their configuration. */
const scenario = new AsyncLocalStorage<string>();
const configOf = (name: string): string => `/etc/kubernetes/namespace-${name}.conf`;

export const namespace = (): string => scenario.getStore() ?? 'default';

export async function inNamespace(name: string, act: () => Promise<void>): Promise<void> {
  await kubectl('create', 'namespace', name);
  await kubectl('label', `namespace/${name}`, 'pod-security.kubernetes.io/enforce=restricted');
  copyFileSync(ADMIN_CONFIG, configOf(name));
  await kubectl(
    'config',
    `--kubeconfig=${configOf(name)}`,
    'set-context',
    '--current',
    `--namespace=${name}`,
  );
  await scenario.run(name, act);
}

export async function run(program: string, words: readonly string[], input = ''): Promise<string> {
  const name = scenario.getStore();
  const env = { KUBECONFIG: name === undefined ? ADMIN_CONFIG : configOf(name) };
  const options = { env, input, timeoutMs: COMMAND_TIMEOUT_MS };
  const { code, stdout, stderr } = await runCommand(program, words, options);
  assert.equal(code, 0, `${program} ${words.join(' ')}: ${stderr}`);
  return stdout.trim();
}

export const kubectl = (...words: string[]): Promise<string> => run('kubectl', words);
export const helm = (...words: string[]): Promise<string> => run('helm', words);

/** Deletes objects that a controller replaces. kubectl's own wait goes by name, and never ends if it misses the replacement. */
export async function replace(...words: string[]): Promise<void> {
  await kubectl('delete', ...words, '--wait=false');
  const objects = words.filter((word) => !word.startsWith('--grace-period'));
  const list = () => kubectl('get', ...objects, '--ignore-not-found', '-o', 'json');
  await eventually(async () => !(await list()).includes('deletionTimestamp'), SLOWLY);
}

export async function apply(...items: object[]): Promise<void> {
  await run('kubectl', ['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

export function claim(name: string): Promise<void> {
  const spec = { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } };
  return apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec });
}

export const field = (object: string, path: string): Promise<string> =>
  kubectl('get', object, '-o', `jsonpath={${path}}`);

export async function secret(name: string, key: string): Promise<string> {
  return Buffer.from(
    await field(`secret/${name}`, `.data.${key.replaceAll('.', '\\.')}`),
    'base64',
  ).toString();
}

/** For `eventually`. Pods take minutes, and most attempts start a program. */
export const SLOWLY = { timeoutMs: POD_TIMEOUT_MS, pollMs: 1500 };

/** Prints the step with its duration and with what it reports. */
export async function step(name: string, act: () => Promise<unknown>): Promise<void> {
  const title = scenario.getStore() === undefined ? name : `${namespace()}: ${name}`;
  const began = Date.now();
  const result = await act().catch((error: unknown) => {
    console.log(`FAIL ${title}`);
    throw error;
  });
  const seconds = Math.round((Date.now() - began) / 1000);
  console.log(`ok   ${title} (${seconds} s)${typeof result === 'string' ? `: ${result}` : ''}`);
}
