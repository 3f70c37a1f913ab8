/** Finds the commands that Quoin's members and `doctor` print, and tries each on the same files. */
import { delimiter, dirname, join } from 'node:path';
import { runCommand } from '../../support/harness/index.ts';
import type { Host } from './host.ts';
import { awaitService, SHORT_WAIT_MS } from './play.ts';
import { copyVolume, type Site } from './site.ts';

interface Advice {
  readonly text: string;
  /** The members are stopped. */
  follow(): Promise<unknown>;
}

/** A schedule's paths have no spaces. */
const OFFLINE_COMMAND =
  /quoinutl (copies set-aside|copies restore [\w-]+|truncate-log|salvage \S+|export \S+)( --force)? --data-dir ([\w/-]+)( --force(?!-))?/g;

/** Resolves with the advice after which all writes are served, or else with all that was tried. */
export async function followAdvice(site: Site): Promise<{ helpful: string | undefined; tried: string[] }> {
  const advice = await adviceOf(site);
  await site.stop(site.members);
  for (const { dataDir } of site.members) await copyVolume(dataDir, `${dataDir}.saved`);
  for (const { text, follow } of advice) {
    await follow();
    await site.start(site.rightful);
    if ((await awaitService(site, 2 * SHORT_WAIT_MS)).kind === 'right') return { helpful: text, tried: [] };
    await site.stop(site.members);
    for (const member of site.members) {
      member.mistakes = {};
      await copyVolume(`${member.dataDir}.saved`, member.dataDir);
    }
  }
  return { helpful: undefined, tried: advice.map(({ text }) => text) };
}

async function adviceOf(site: Site): Promise<Advice[]> {
  const { rightful } = site;
  const endpoints = `--endpoints=${rightful.map(({ clientUrl }) => clientUrl)}`;
  const doctor = await runCommand(site.toolPath('ctl'), ['doctor', endpoints], { timeoutMs: 120_000 });
  // `doctor` breaks its lines.
  const printed = [doctor.stdout.replace(/\s+/g, ' '), ...rightful.map(({ log }) => log)].join('\n');
  const commands = new Map([...printed.matchAll(OFFLINE_COMMAND)].map((match) => [match[0], match]));
  // The advice may be to force any member that has the data.
  const forced = /\b(with|once) `?--force-new-cluster/.test(printed) ? rightful : [];
  return [
    ...forced.map((member) => ({
      text: `--force-new-cluster on ${member.name}`,
      follow: async () => (member.mistakes = { 'force-new-cluster': true }),
    })),
    ...[...commands].map(([text, [, verb]]) => ({
      text,
      follow: () => runOffline(site, text, verb!, rightful),
    })),
  ];
}

/** A command that writes a snapshot comes with the advice to restore it. */
async function runOffline(
  site: Site,
  command: string,
  verb: string,
  members: readonly Host[],
): Promise<void> {
  const env = { PATH: `${dirname(site.toolPath('utl'))}${delimiter}${process.env['PATH']}` };
  const run = (line: string) => runCommand('sh', ['-c', line], { cwd: site.folder, env, timeoutMs: 120_000 });
  const first = await run(command);
  // No member here has a --wal-dir.
  const { code } = first.stderr.includes('--no-log if the log is lost')
    ? await run(`${command} --no-log`)
    : first;
  const snapshot = /^(?:salvage|export) (\S+)$/.exec(verb)?.[1];
  if (code !== 0 || snapshot === undefined) return;
  for (const member of members) await site.restore(member, join(site.folder, snapshot));
}
