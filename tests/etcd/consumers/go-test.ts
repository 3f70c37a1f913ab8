/** Consumers that are Go libraries: tests of ours import them, and ask the scenario for each fault. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '../../support/harness/index.ts';
import type { Background } from './background.ts';
import { built, tool } from './install.ts';
import type { Stage } from './stage.ts';

/** Ends a test that hangs, and shows its goroutines. */
const TEST_MINUTES_MAX = 10;

export interface GoTest {
  readonly program: string;
  /** The version of the first library. */
  readonly version: string;
}

export interface GoTestResult {
  readonly hasPassed: boolean;
  readonly output: string;
}

/** Builds the tests in `tests/etcd/consumers/PATH`. `libraries` are the modules that `--latest` upgrades. */
export async function buildGoTest(
  path: string,
  libraries: readonly string[],
  isLatest: boolean,
): Promise<GoTest> {
  const folder = await built(path, isLatest, async (cwd) => {
    if (isLatest) await upgrade(cwd, libraries);
    // The compiler is faster if it collects less garbage.
    await tool('go', ['test', '-c', '-buildvcs=false', '-vet=off', '-o', 'tests'], {
      cwd,
      env: { GOGC: '400' },
    });
  });
  const version = await tool('go', ['list', '-m', '-f', '{{.Version}}', libraries[0]!], { cwd: folder });
  return { program: join(folder, 'tests'), version: version.replace(/^v/, '') };
}

/** Takes the newest release that this machine's Go accepts. The libraries are released together. */
async function upgrade(cwd: string, libraries: readonly string[]): Promise<void> {
  const versions = (await tool('go', ['list', '-m', '-versions', libraries[0]!], { cwd })).split(' ');
  for (const version of versions.filter((each) => /^v[\d.]+$/.test(each)).reverse()) {
    try {
      await tool('go', ['get', ...libraries.map((each) => `${each}@${version}`)], { cwd });
      break;
    } catch (error) {
      const needed = /requires go >= \S+/.exec((error as Error).message);
      if (needed === null) throw error;
      console.log(`note   ${libraries[0]} ${version} ${needed[0]}, so an older release is tried`);
    }
  }
  await tool('go', ['mod', 'tidy'], { cwd });
}

/** Runs the tests that `pattern` selects, as `go test -run` does. */
export async function runGoTest(stage: Stage, { program }: GoTest, pattern: string): Promise<GoTestResult> {
  const command = [program, '-test.v', `-test.timeout=${TEST_MINUTES_MAX}m`, `-test.run=${pattern}`];
  const test = stage.spawn(pattern, command, { env: { ENDPOINTS: stage.urls.join(',') } });
  await serveRequests(stage, test);
  assert.match(test.output, /^=== RUN/m, `no test matches ${pattern}`);
  return { hasPassed: (await test.ended) === 0, output: test.output };
}

export async function passGoTest(stage: Stage, test: GoTest, name: string): Promise<void> {
  const { hasPassed, output } = await runGoTest(stage, test, `^${name}$`);
  assert.ok(hasPassed, `${name} has failed:\n${output.match(/^\s+\w+\.go:\d+: .*/gm)?.join('\n')}`);
}

/** The test prints `request: NAME [ARGUMENT]`, and reads a line when that is done. */
async function serveRequests(stage: Stage, test: Background): Promise<void> {
  for (let served = 0; ; served++) {
    const next = () => [...test.output.matchAll(/^request: (\S+) ?(.*)\n/gm)][served];
    await eventually(() => next() !== undefined || !test.isRunning, {
      timeoutMs: (TEST_MINUTES_MAX + 1) * 60_000,
      pollMs: 100,
    });
    const [, name, argument] = next() ?? [];
    if (name === undefined) return;
    await serve(stage, name, argument!);
    test.send('done');
  }
}

async function serve(stage: Stage, name: string, argument: string): Promise<void> {
  const { cluster } = stage;
  if (name === 'kill-as-leader') {
    // A test names each member in turn, because it cannot know which one serves its streams.
    const member = cluster.members[Number(argument)]!;
    await cluster.lead(member);
    await member.kill9();
    await cluster.leader();
  } else if (name === 'restart') await cluster.start();
  else if (name === 'compact') await stage.compact();
  else if (name === 'revoke-leases') await stage.revokeLeases(argument);
  else assert.fail(`there is no request "${name}"`);
}
