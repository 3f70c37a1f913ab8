/** `quoinctl undo` says what it leaves out of a transaction or a rename, against Quoin and etcd. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { RpcClient } from '../../../src/host/node/client/rpc-client.ts';
import { MemberProcess, type Program, skipWithoutServer } from '../../support/harness/index.ts';
import { bytes, clientOf, FAST_ELECTIONS, tool } from './support.ts';

for (const program of ['quoin', 'etcd'] satisfies Program[]) {
  describe(program, { skip: skipWithoutServer(program) }, () => {
    let member: MemberProcess;
    let client: RpcClient;
    before(async () => {
      member = await MemberProcess.launch(program, { flags: FAST_ELECTIONS });
      client = clientOf([member]);
    });
    after(async () => {
      client.close();
      await member.kill9();
    });

    const put = async (...keys: string[]) =>
      (await client.rpc.kv.txn({ success: keys.map((key) => ({ requestPut: { key: bytes(key) } })) })).header!
        .revision;

    async function rename(from: string, to: string, ...names: string[]): Promise<number> {
      const success = names.flatMap((name) => [
        { requestPut: { key: bytes(to + name) } },
        { requestDeleteRange: { key: bytes(from + name) } },
      ]);
      return (await client.rpc.kv.txn({ success })).header!.revision;
    }

    async function notesOf(...args: string[]): Promise<string> {
      const { code, stderr } = await tool('quoinctl', [
        'undo',
        `--endpoints=${member.endpoint}`,
        '--dry-run',
        ...args,
      ]);
      assert.equal(code, 0, stderr);
      return stderr.replace(/^The state of .*\n/, '');
    }

    test('a prefix or a key that covers a part of a revision names the rest', async () => {
      await put('old/a', 'old/b');
      const revision = await rename('old/', 'new/', 'a', 'b');
      await put('unrelated');
      assert.equal(
        await notesOf('--prefix', 'new/', `--revision=${revision}`),
        `Warning: this undoes only a part of revision ${revision}. It leaves out 2 changes to other keys:
  "old/a" was deleted at revision ${revision}
  "old/b" was deleted at revision ${revision}
To undo all of it, run \`undo --revision ${revision}\` without a key.\n`,
      );
      const rewind = await notesOf('new/a', `--to-revision=${revision - 1}`);
      assert.match(rewind, /leaves out 3 changes.*"new\/b" was written/s);
      assert.doesNotMatch(rewind, /unrelated/);
      assert.equal(await notesOf(`--revision=${revision}`), '');
    });

    test('a part of a rename of several revisions names the others', async () => {
      await put('from/1', 'from/2', 'from/3', 'from/4', 'from/5', 'other/1');
      const first = await rename('from/', 'to/', '1', '2');
      await rename('other/', 'to/other', '1');
      const middle = await rename('from/', 'to/', '3', '4');
      const last = await rename('from/', 'to/', '5');
      assert.match(
        await notesOf(`--revision=${middle}`),
        RegExp(`same rename .* revisions ${first}, ${last},`),
      );
      assert.equal(await notesOf(`--revision=${first}-${last}`), '');
    });
  });
}
