import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';
import { cached, fromConda, tool } from './install.ts';

/** From conda-forge, because Patroni runs as another user, who may be unable to read the machine's Python. */
const PYTHON_VERSION = '3.15.1';
const PINS = join(REPOSITORY_ROOT, 'tests/etcd/consumers/python-pins.txt');

/** Installs a requirement from PyPI into an environment of its own, and returns that environment's Python. */
export async function fromPypi(name: string, requirement: string, isLatest: boolean): Promise<string> {
  const python = join(await fromConda('python', PYTHON_VERSION), 'python');
  const pin = isLatest ? undefined : [PYTHON_VERSION, requirement, readFileSync(PINS, 'utf8')].join();
  const folder = await cached(name, pin, async (each) => {
    await tool(python, ['-m', 'venv', '--without-pip', each]);
    const install = ['install', '-q', '--disable-pip-version-check', ...(isLatest ? [] : ['-c', PINS])];
    await tool(python, ['-m', 'pip', '--python', join(each, 'bin/python'), ...install, requirement]);
  });
  return join(folder, 'bin/python');
}

export function versionOfPackage(python: string, name: string): Promise<string> {
  return tool(python, ['-c', `from importlib.metadata import version; print(version('${name}'))`]);
}
