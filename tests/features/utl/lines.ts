/** Command lines that both tools answer alike, and the files they are about. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_ROOT, runCommand, tempDir, withBoxTables } from '../../support/harness/index.ts';
import { databaseFixture, withHash } from './snapshot-fixture.ts';

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  /** The errors that are named; logs differ. */
  readonly errors: readonly string[];
}

/** Lines by the first version of etcdutl that gives Quoin's answers; run in this order, in a folder of their own. */
export const LINES = {
  '3.5': [
    'snapshot status good.db -w protobuf',
    'snapshot status good.db -w xml',
    'snapshot status',
    'snapshot status good.db good.db',
    'snapshot status missing.db',
    'snapshot restore --data-dir r0',
    'snapshot restore missing.db --data-dir r0',
    'snapshot restore good.db --data-dir r1',
    'snapshot restore good.db --data-dir r1',
    'snapshot restore good.db --data-dir full',
    'snapshot restore plain.db --data-dir r2',
    'snapshot restore plain.db --data-dir r7 --skip-hash-check',
    'snapshot restore wrong-hash.db --data-dir r3',
    'snapshot restore good.db --data-dir r4 --name m2',
    'snapshot restore good.db --data-dir r4 --bump-revision 5',
    'snapshot restore good.db --data-dir r4 --mark-compacted',
    'snapshot restore good.db --data-dir r4 --bump-revision 1000 --mark-compacted',
    'snapshot restore good.db --data-dir r5 --wal-dir full',
    'snapshot restore good.db --data-dir r6 --bump-revision x',
    'frob',
    'defrag',
    'defrag --frob',
    'defrag --data-dir',
  ],
  '3.6': [
    'hashkv good.db',
    'hashkv good.db -w json',
    'hashkv good.db -w fields',
    'hashkv good.db -w protobuf',
    'hashkv good.db -w xml',
    'hashkv good.db --rev 20',
    'hashkv good.db --rev 99',
    'hashkv',
    'hashkv missing.db',
    'migrate',
    'migrate --data-dir x',
    'migrate --data-dir x --target-version abc',
    'migrate --data-dir x --target-version 3.4',
    'migrate --data-dir x --target-version 2.5',
  ],
  '3.7': [
    'snapshot status good.db',
    'snapshot status good.db -w json',
    'snapshot status good.db --write-out=fields',
    '-w table snapshot status good.db',
    'snapshot status plain.db',
    'snap stat good.db',
  ],
} as const;
export type Version = keyof typeof LINES;

export async function makeFolder(): Promise<string> {
  const folder = tempDir('utl');
  const database = await databaseFixture();
  const good = withHash(database);
  writeFileSync(join(folder, 'good.db'), good);
  writeFileSync(join(folder, 'plain.db'), database);
  good[good.length - 1]! ^= 1;
  writeFileSync(join(folder, 'wrong-hash.db'), good);
  mkdirSync(join(folder, 'full'));
  writeFileSync(join(folder, 'full', 'file'), '');
  return folder;
}

/** `program` is called by the name of etcd's tool, which errors repeat. */
export async function runLine(program: string, cwd: string, line: string): Promise<Outcome> {
  const { code, stdout, stderr } = await runCommand(program, line.split(' '), { cwd, timeoutMs: 60_000 });
  const errors = stderr.split('\n').filter((text) => text.startsWith('Error: '));
  return { code, stdout: withBoxTables(stdout), errors };
}

const pathOf = (version: Version): string =>
  join(REPOSITORY_ROOT, `tests/features/utl/testdata/etcdutl-${version}.json`);

/** etcdutl's responses, in the order of the lines. */
export function readRecorded(version: Version): readonly Outcome[] {
  return JSON.parse(readFileSync(pathOf(version), 'utf8')) as Outcome[];
}

export function writeRecorded(version: Version, responses: readonly Outcome[]): void {
  writeFileSync(pathOf(version), `${JSON.stringify(responses, undefined, 1)}\n`);
}
