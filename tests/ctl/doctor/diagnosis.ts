/** The doctor as it is typed, and its findings. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runCtl } from '../../../src/ctl/run-ctl.js';
import { Terminal } from '../../../src/ctl/terminal.js';
import { startServer } from '../../../src/exports/server.js';
import { eventually, type MemberProcess, REPOSITORY_ROOT, runCommand, tempDir } from '../../harness/index.js';

export interface Diagnosis {
  readonly code: number;
  readonly findings: readonly { readonly code: string; readonly subjects: readonly string[] }[];
  readonly members: readonly { readonly name: string; readonly role: string }[];
}

export async function run(...argv: string[]): Promise<{ readonly code: number; readonly output: string }> {
  const [output, errors] = [new PassThrough(), new PassThrough()];
  const told = text(errors);
  const shown = text(output);
  const code = await runCtl(argv, new Terminal({ input: Readable.from([]), output, errors }, {}));
  output.end();
  errors.end();
  assert.equal(await told, '');
  return { code, output: await shown };
}

export async function doctor(endpoints: readonly string[], ...flags: string[]): Promise<Diagnosis> {
  const { code, output } = await run('doctor', '--json', `--endpoints=${endpoints.join(',')}`, ...flags);
  const found = JSON.parse(output) as Omit<Diagnosis, 'code'>;
  const findings = found.findings.filter((finding) => !OF_THE_MACHINE.includes(finding.code));
  return { ...found, findings, code: findings.length === 0 ? 0 : code };
}

/** Findings of a busy machine that runs tests, and not staged. */
const OF_THE_MACHINE = [
  'heartbeat-too-short',
  'disk-sync-slow',
  'disk-commit-slow',
  'leader-changes',
  'member-flaps',
  'clocks-apart',
];

export function codesOf({ findings }: Diagnosis): string[] {
  return findings.map(({ code }) => code).sort();
}

/** Asks until it has this finding, among whichever others; its subjects. */
export async function untilFound(
  endpoints: readonly string[],
  code: string,
  ...flags: string[]
): Promise<readonly string[]> {
  let subjects: readonly string[] | undefined;
  await eventually(
    async () => {
      const { output } = await run('doctor', '--json', `--endpoints=${endpoints.join(',')}`, ...flags);
      subjects = (JSON.parse(output) as Diagnosis).findings.find((each) => each.code === code)?.subjects;
      return subjects !== undefined;
    },
    { details: () => code },
  );
  return subjects!;
}

/** Gives a member the data of a backup of its own, in which one key has this value. */
export async function restoreWithValue(member: MemberProcess, value: string): Promise<void> {
  await using server = await startServer({ memory: true });
  const file = join(tempDir('backup'), 'backup.db');
  await run('put', 'key', value, `--endpoints=${server.endpoints}`);
  await run('snapshot', 'save', file, `--endpoints=${server.endpoints}`);
  const flags = member
    .flags()
    .filter((flag) => /^--(name|data-dir|initial-cluster|initial-advertise-peer-urls)=/.test(flag));
  const { code, stderr } = await runCommand(
    join(REPOSITORY_ROOT, 'bin/quoinutl'),
    ['snapshot', 'restore', file, ...flags],
    { timeoutMs: 60_000 },
  );
  assert.equal(code, 0, stderr);
}
