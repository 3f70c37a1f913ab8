/** Plays scenarios with unmodified programs that people run on etcd. README.md has the options. */
import { delimiter, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { ClusterProcess, findEtcdServer, findServer, versionOf } from '../../support/harness/index.ts';
import type { Consumer, Scenario } from './consumer.ts';
import { CONSUMERS } from './consumers.ts';
import { fromConda } from './install.ts';
import { hasOwnNetwork, runInOwnNetwork } from './own-network.ts';
import { Stage } from './stage.ts';

function exitWith(message: string): never {
  console.error(message);
  process.exit(2);
}

function readArguments() {
  const off = { type: 'boolean', default: false } as const;
  try {
    return parseArgs({ allowPositionals: true, options: { etcd: off, latest: off, list: off } });
  } catch (error) {
    return exitWith((error as Error).message);
  }
}

const { values: flags, positionals: names } = readArguments();

function serverFor({ control }: Consumer): string {
  if (!flags.etcd) return findServer('quoin') ?? exitWith('QUOIN_BIN names no program.');
  return (
    findEtcdServer(control) ??
    exitWith(`QUOIN_ETCD names no folder with etcd ${control}. ".ci/get-etcd ${control} DIR" builds one.`)
  );
}

/** With `--latest`, Quoin runs on conda-forge's newest Node.js. */
async function findLauncher(): Promise<string[]> {
  if (!flags.latest || flags.etcd) return [];
  const node = join(await fromConda('nodejs', undefined), 'node');
  console.log(`Quoin runs on Node.js ${versionOf(node, ['--version'])}.`);
  return ['env', `PATH=${dirname(node)}${delimiter}${process.env['PATH']}`];
}

async function play(scenario: Scenario, path: string): Promise<void> {
  const program = flags.etcd ? 'etcd' : 'quoin';
  const stage = new Stage(
    await ClusterProcess.launch(program, {
      path,
      flags: scenario.flags ?? [],
      optionsOf: () => ({ launcher }),
    }),
  );
  try {
    await scenario.play(stage);
  } catch (error) {
    console.log(stage.describe());
    throw error;
  } finally {
    await stage.close();
  }
}

/** Returns false if the consumer could not be installed, or a scenario has failed. */
async function check(consumer: Consumer, path: string): Promise<boolean> {
  const installed = await consumer.install(flags.latest).catch((error: Error) => {
    console.log(`FAILED ${consumer.name} could not be installed: ${error.message}`);
  });
  if (installed === undefined) return false;
  if (consumer.needsOwnNetwork === true && !hasOwnNetwork)
    return runInOwnNetwork([...(flags.etcd ? ['--etcd'] : []), consumer.name]);
  let hasPassed = true;
  for (const scenario of installed.scenarios) {
    const began = performance.now();
    const failure = await play(scenario, path).catch((error: Error) => error);
    const seconds = Math.round((performance.now() - began) / 1000);
    const line = `${consumer.name} (${installed.version}): ${scenario.title} (${seconds} s)`;
    console.log(failure === undefined ? `ok     ${line}` : `FAILED ${line}\n${failure.stack}`);
    hasPassed &&= failure === undefined;
  }
  return hasPassed;
}

const known = CONSUMERS.map(({ name }) => name);
if (flags.list) {
  console.log(known.join('\n'));
  process.exit(0);
}
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) exitWith(`There is no consumer "${unknown}". The names are ${known.join(', ')}.`);
// The exit handlers end the members and the consumers' processes.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1));

const chosen = CONSUMERS.filter(({ name }) => names.length === 0 || names.includes(name));
const launcher = await findLauncher();
const failed: string[] = [];
for (const [consumer, path] of chosen.map((each) => [each, serverFor(each)] as const)) {
  if (!(await check(consumer, path))) failed.push(consumer.name);
}
if (failed.length > 0) {
  const given = [...(flags.etcd ? ['--etcd'] : []), ...(flags.latest ? ['--latest'] : [])];
  console.log(`Replay: npm run test:long -- consumers ${[...given, ...failed].join(' ')}`);
}
process.exit(failed.length === 0 ? 0 : 1);
