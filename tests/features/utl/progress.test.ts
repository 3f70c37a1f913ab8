/** The steps that read a whole database say how far they are, so that the line on a terminal moves. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { parseToolFlags } from '../../../src/base/flags/pflag.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { CATALOG } from '../../../src/programs/utl/catalog.ts';
import { Call } from '../../../src/programs/utl/command.ts';
import { findCommand } from '../../../src/programs/utl/find-command.ts';
import { GLOBAL_FLAGS } from '../../../src/programs/utl/global-flags.ts';
import { MemberProcess, skipWithoutServer, tempDir } from '../../support/harness/index.ts';

/** Runs a command, and returns the steps that showed more than one amount. */
async function movingSteps(...argv: string[]): Promise<string[]> {
  const { command: listed, rest } = findCommand(CATALOG, argv);
  const command = await listed!.load();
  const amounts = new Map<string, Set<unknown>>();
  const show = (step: string, amount?: unknown): void => {
    if (amount !== undefined) amounts.getOrInsert(step, new Set()).add(amount);
  };
  const parsed = parseToolFlags([...GLOBAL_FLAGS, ...command.flags], rest);
  await command.run(new Call(parsed, 'quoinutl', { log() {}, progress: { show, clear() {} } }));
  return [...amounts].filter(([, shown]) => shown.size > 1).map(([step]) => step);
}

describe('the progress of quoinutl', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;

  before(async () => {
    member = await MemberProcess.launch('quoin');
    {
      await using client = connect({ endpoints: [member.endpoint] });
      for (let i = 0; i < 10; i++) {
        const success = Array.from({ length: 100 }, (_, j) => ({
          requestPut: { key: Buffer.from(`${i}/${j}`) },
        }));
        await client.rpc.kv.txn({ success });
      }
      // A snapshot waits for a commit, so the database has these keys.
      for await (const _ of client.maintenance.snapshot());
    }
    await member.kill9();
  });
  after(() => member.stop());

  test('it moves while a database is read', async (t) => {
    t.mock.method(console, 'log', () => {});
    const folder = tempDir('progress');
    const [file, from] = [join(folder, 'salvaged.db'), `--data-dir=${member.dataDir}`];
    const cases: [step: string, ...argv: string[]][] = [
      ['reading the data directory', 'hashkv', member.dataDir],
      ['reading the data in use', 'copies', 'list', from],
      ['reading the intact records', 'salvage', file, from],
      ['checking the restored data', 'snapshot', 'restore', file, '--data-dir', join(folder, 'data')],
    ];
    const still: string[] = [];
    for (const [step, ...argv] of cases) if (!(await movingSteps(...argv)).includes(step)) still.push(step);
    assert.deepEqual(still, []);
  });
});
