import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../../../support/harness/index.ts';
import type { Consumer } from '../consumer.ts';
import { built, fromConda, tool } from '../install.ts';
import { fromPypi, versionOfPackage } from '../python.ts';
import { scenarioFor } from './scenario.ts';

const TOOZ_VERSION = '9.2.0';
/** The crate's build needs protoc. */
const PROTOBUF_VERSION = '7.35.1';
const MAVEN_GOALS = ['enforcer:enforce', 'compiler:compile', 'dependency:copy-dependencies'];

const sessionKeys = (name: string): string[] => [`/sessions/${name}`];

export const JETCD: Consumer = {
  name: 'jetcd',
  control: '3.7',
  async install(isLatest) {
    const folder = await built('libraries/jetcd', isLatest, async (cwd) => {
      const newest = isLatest ? ['-U', '-Djetcd.version=RELEASE'] : [];
      await tool('mvn', ['-q', '-B', ...MAVEN_GOALS, ...newest], { cwd });
    });
    const lib = join(folder, 'target/dependency');
    // The optimizing compiler would cost more CPU time than the scenario.
    const driver = ['java', '-XX:TieredStopAtLevel=1', '-cp', `${folder}/target/classes:${lib}/*`, 'Driver'];
    return {
      version: /jetcd-core-(\S+)\.jar/.exec(readdirSync(lib).join(' '))![1]!,
      scenarios: [scenarioFor({ driver, leasedKeys: sessionKeys })],
    };
  },
};

export const RUST_ETCD_CLIENT: Consumer = {
  name: 'rust-etcd-client',
  control: '3.7',
  async install(isLatest) {
    const cwd = await built('libraries/rust', isLatest, async (folder) => {
      const env = { PROTOC: join(await fromConda('libprotobuf', PROTOBUF_VERSION), 'protoc') };
      if (isLatest) await tool('cargo', ['update', '-q'], { cwd: folder });
      await tool('cargo', ['build', '-q', '--locked', '--target-dir=target'], { cwd: folder, env });
    });
    return {
      version: (await tool('cargo', ['pkgid', 'etcd-client'], { cwd })).split('@').at(-1)!,
      scenarios: [scenarioFor({ driver: [join(cwd, 'target/debug/driver')], leasedKeys: sessionKeys })],
    };
  },
};

export const TOOZ: Consumer = {
  name: 'tooz',
  control: '3.5',
  async install(isLatest) {
    const python = await fromPypi('tooz', `tooz[etcd3gw]${isLatest ? '' : `==${TOOZ_VERSION}`}`, isLatest);
    const scenario = scenarioFor({
      driver: [python, join(REPOSITORY_ROOT, 'tests/etcd/consumers/libraries/tooz-driver.py')],
      hasOneEndpoint: true,
      hidesCompaction: true,
      leasedKeys: (name) => [`tooz/groups/sessions/${name}`, '/tooz/locks/'],
    });
    return {
      version: `${await versionOfPackage(python, 'tooz')}, etcd3gw ${await versionOfPackage(python, 'etcd3gw')}`,
      scenarios: [scenario],
    };
  },
};
