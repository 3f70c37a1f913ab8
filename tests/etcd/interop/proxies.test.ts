/**
 * The unmodified etcdctl 3.5 through `quoin gateway` and `quoin grpc-proxy`: the same command lines as for quoinctl, a few
 * hundred of all commands, each answered as a member answers it that is asked directly. `QUOIN_TEST_PROGRAM=etcd` puts real
 * etcd behind the proxies.
 */
import { after, before, describe, test } from 'node:test';
import { compare } from '../../features/ctl/compare.ts';
import type { Outcome } from '../../features/ctl/mask.ts';
import { type Run, runnerOf } from '../../features/ctl/runners.ts';
import type { Line } from '../../features/ctl/script.ts';
import { PLAIN_SCRIPTS } from '../../features/ctl/scripts.ts';
import { Session } from '../../features/ctl/session.ts';
import { type ProxyKind, ProxyProcess } from '../../features/proxy/proxy-process.ts';
import { findEtcdProgram, programUnderTest, skipUnless, versionOf } from '../../support/harness/index.ts';

const program = programUnderTest();
const etcdctl = findEtcdProgram('etcdctl');
const isKnown = etcdctl !== undefined && versionOf(etcdctl, ['version']).includes(' 3.5.');

/** Lines about the program itself, and about addresses without a listener. */
const OTHER_SUBJECTS = ['connection', 'program'];
/** A lease of two seconds, and a table with the length of the log: what comes of them depends on how fast the lines come. */
const TIMED_LINES: readonly Line[] = ['lease grant -- -5', 'endpoint status -w table'];

/** The same program, which meets a proxy wherever it would have met the member. */
class ProxiedRun {
  readonly #kind: ProxyKind;
  readonly #run: Run;
  #proxy: Promise<ProxyProcess> | undefined;

  constructor(kind: ProxyKind, run: Run) {
    this.#kind = kind;
    this.#run = run;
  }

  readonly run: Run = async ([first = '', ...words], typed) => {
    const member = first.replace('--endpoints=', '');
    // The list of the members is compared, too.
    const own = this.#kind === 'grpc-proxy' ? ['--advertise-client-url='] : [];
    this.#proxy ??= ProxyProcess.launch(this.#kind, [`--endpoints=${member}`, ...own]);
    return this.#run([`--endpoints=${(await this.#proxy).endpoint}`, ...words], typed);
  };

  async end(): Promise<void> {
    await (await this.#proxy)?.stop('SIGKILL');
  }
}

describe('etcdctl through proxies', { skip: skipUnless(isKnown, 'no etcdctl 3.5 is installed') }, () => {
  for (const script of PLAIN_SCRIPTS) {
    describe(Object.keys(script.commands).join(', '), () => {
      const direct = runnerOf(etcdctl!);
      const proxied = (['gateway', 'grpc-proxy'] as const).map((kind) => new ProxiedRun(kind, direct));
      let sessions: Session[];
      before(async () => {
        const runs = [direct, ...proxied.map(({ run }) => run)];
        sessions = await Promise.all(runs.map((run) => Session.begin(program, run, script)));
      });
      after(async () => {
        await Promise.all(proxied.map((each) => each.end()));
        await Promise.all(sessions.map((session) => session.end()));
      });

      for (const [command, all] of Object.entries(script.commands)) {
        if (OTHER_SUBJECTS.includes(command)) continue;
        const lines = all.filter((line) => !TIMED_LINES.includes(line));
        test(command, async () => {
          const outcomes = await Promise.all(
            sessions.map(async (session) => {
              const found: Outcome[] = [];
              for (const line of lines) found.push(await session.run(line));
              return found;
            }),
          );
          for (const found of outcomes.slice(1)) compare(lines, outcomes[0]!, found, 'through a proxy');
        });
      }
    });
  }
});
