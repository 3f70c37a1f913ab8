/** The doctor as it is typed, and its findings. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { openDatabase } from '../../../../src/host/data-dir/database.ts';
import { runCtl } from '../../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../../src/programs/ctl/terminal.ts';
import { eventually, type MemberProcess } from '../../../support/harness/index.ts';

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
  'page-cache-unknown',
  'leader-changes',
  'member-flaps',
  'read-slow',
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

/** Restarts a member with another value in its only key, and with correct checksums, as a bug would leave it. */
export async function falsifyValue(member: MemberProcess): Promise<void> {
  await eventually(async () =>
    assert.match((await run('get', 'key', `--endpoints=${member.endpoint}`)).output, /same/),
  );
  await member.stop();
  const database = await openDatabase(join(member.dataDir, 'member', 'snap', 'db'));
  const records: [key: Buffer, value: Buffer][] = [];
  database.scan(
    'key',
    new Uint8Array(0),
    undefined,
    (key, value) => records.push([Buffer.from(key), Buffer.from(value)]) > 0,
  );
  const [key, value] = records.at(-1)!;
  value.write('fake', value.indexOf('same'));
  await database.commit((tx) => tx.delete('key', key));
  await database.commit((tx) => tx.put('key', key, value));
  await database.close();
  await member.start();
}
