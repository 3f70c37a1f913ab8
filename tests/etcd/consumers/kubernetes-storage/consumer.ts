/** Kubernetes' storage layer: the etcd3 store and the watch cache of k8s.io/apiserver. */
import assert from 'node:assert/strict';
import type { Consumer } from '../consumer.ts';
import { buildGoTest, type GoTest, passGoTest, runGoTest } from '../go-test.ts';
import type { Stage } from '../stage.ts';

const LIBRARIES = ['k8s.io/apiserver', 'k8s.io/apimachinery', 'k8s.io/client-go', 'k8s.io/component-base'];

/** No request may fail, so a busy machine must not cause an election. A longer time-out would delay the tests of TTLs. */
const NO_ELECTION = ['--election-timeout=5000'];

/**
 * The messages of deadlines between 1 and 13 s that Kubernetes has compiled in: the watch cache's wait to become fresh, and
 * the tests of bookmarks, of slow watchers and of the initialization signal. A busy machine can miss them with any store.
 */
const MISSED_DEADLINE =
  /Too large resource version|Unexpected object watched \((no objects|timeout)\)|did not received a bookmark|Unexpected number of events|waiting for events took too long|context deadline exceeded/;
const ATTEMPTS_MAX = 3;

/** Maps the name of each failed `TestLayer/Name` to its messages. These tests run one after the other. */
function failuresIn(output: string): Map<string, string> {
  const parts = output.split(/^=== RUN +(Test\w+\/\w+)\n/m);
  const failed = [...output.matchAll(/^ {4}--- FAIL: (\S+)/gm)].map(([, name]) => name!);
  const messagesOf = (name: string) => parts[parts.indexOf(name) + 1]!.replace(/^( *---|===) .*\n/gm, '');
  return new Map(failed.map((name) => [name, messagesOf(name)]));
}

/** Repeats a test only if it has missed a short deadline, and says so. */
async function passUpstream(stage: Stage, test: GoTest, name: string, attempt = 1): Promise<void> {
  const { hasPassed, output } = await runGoTest(stage, test, name.replace(/\w+/g, '^$&$$'));
  if (hasPassed) return;
  const failures = failuresIn(output);
  // After a panic the last line is another, and the remaining tests have not run.
  const isRepeatable =
    attempt < ATTEMPTS_MAX &&
    /^FAIL$/m.test(output) &&
    failures.size > 0 &&
    [...failures.values()].every((messages) => MISSED_DEADLINE.test(messages));
  const shown = [...failures].map(([each, messages]) => `${each}\n${messages.slice(0, 2000)}`);
  assert.ok(isRepeatable, `${name} has failed:\n${shown.join('\n')}`);
  for (const [each, messages] of failures) {
    console.log(`again  ${each} missed a deadline of Kubernetes: ${MISSED_DEADLINE.exec(messages)![0]}`);
    await passUpstream(stage, test, each, attempt + 1);
  }
}

export const KUBERNETES_STORAGE: Consumer = {
  name: 'kubernetes-storage',
  control: '3.7',
  async install(isLatest) {
    const test = await buildGoTest('kubernetes-storage/test', LIBRARIES, isLatest);
    return {
      version: test.version,
      scenarios: [
        {
          title: "Kubernetes' own tests pass on the store and on the watch cache",
          flags: NO_ELECTION,
          async play(stage) {
            for (const name of ['TestStore', 'TestStoreWithoutStreams', 'TestCache'])
              await passUpstream(stage, test, name);
          },
        },
        {
          title: 'paged and streamed lists are exact at every limit, and beside writes',
          flags: NO_ELECTION,
          play: (stage) => passGoTest(stage, test, 'TestLists'),
        },
        {
          title: 'watches have no gap through killed leaders, a compaction and a lost lease',
          // The periodic notifications would disturb the tests that expect the watch cache to lag.
          flags: ['--watch-progress-notify-interval=1s'],
          async play(stage) {
            await passGoTest(stage, test, 'TestProgressNotify');
            await passGoTest(stage, test, 'TestFaults');
          },
        },
      ],
    };
  },
};
