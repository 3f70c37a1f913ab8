/** Finds the contenders' programs, and describes their builds. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { findEtcdProgram, findServer, versionOf } from '../../tests/support/harness/index.ts';

export interface Program {
  /** Every name but `etcd` is a build of Quoin. */
  readonly name: string;
  readonly path: string;
  readonly build: string;
}

const output = (path: string, ...args: string[]): string => execFileSync(path, args, { encoding: 'utf8' });

/** `bin/quoin` runs the Node.js of the PATH, which need not be this one. */
function describeNode(): string {
  const [version, zlib, config] = JSON.parse(
    output(
      'node',
      '-p',
      'JSON.stringify([process.versions.node, process.versions.zlib, process.config.variables])',
    ),
  );
  const traits = [
    ...(/conda/.test(config.node_prefix) ? ['conda-forge'] : []),
    `${config.node_shared_zlib ? 'shared' : 'bundled'} zlib ${zlib}`,
    `${config.node_use_node_snapshot ? 'with' : 'no'} startup snapshot`,
  ];
  return `Node.js ${version} (${traits.join(', ')})`;
}

function describeQuoin(path: string): string {
  const version = /Quoin Version: (\S+)/.exec(output(path, '--version'))?.[1];
  if (version === undefined) throw new Error(`${path} is not Quoin`);
  const git = spawnSync('git', ['describe', '--always', '--dirty'], { cwd: dirname(path), encoding: 'utf8' });
  return `Quoin ${version}${git.status === 0 ? ` (${git.stdout.trim()})` : ''} on ${describeNode()}`;
}

function programAt(given: string, inFolder: string): string {
  const path = existsSync(given) && statSync(given).isDirectory() ? join(given, inFolder) : given;
  if (!existsSync(path)) throw new Error(`${path} does not exist`);
  return resolve(path);
}

/** `contender` is `etcd`, `quoin` or `NAME=CHECKOUT`. */
export function findProgram(contender: string, etcd: string | undefined): Program {
  const [, name, place] = /^([\w.-]+)(?:=(.+))?$/.exec(contender) ?? [];
  if (name === 'etcd') {
    const given = place ?? etcd ?? findEtcdProgram('etcd');
    if (given === undefined) throw new Error('there is no etcd: give --etcd PATH or set QUOIN_ETCD');
    const path = programAt(given, 'etcd');
    return { name, path, build: versionOf(path, ['--version']).replace(' Version:', '') };
  }
  const given = place ?? (name === 'quoin' ? findServer('quoin') : undefined);
  if (name === undefined || given === undefined) {
    throw new Error(`--contenders ${contender}: want etcd, quoin or NAME=CHECKOUT`);
  }
  const path = programAt(given, 'bin/quoin');
  return { name, path, build: describeQuoin(path) };
}

/** `list` is the value of `--contenders`. */
export function findContenders(list: string, etcd: string | undefined): Program[] {
  const programs = list.split(',').map((each) => findProgram(each, etcd));
  if (new Set(programs.map(({ name }) => name)).size < programs.length)
    throw new Error('--contenders has a name twice');
  return programs;
}
