import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AuthRoleAddRequest } from '../../../src/rpc/wire/index.ts';
import {
  eventually,
  httpGet,
  MemberProcess,
  put,
  RawClient,
  skipWithoutServer,
  UnreadOutput,
} from '../../support/harness/index.ts';

const skip = skipWithoutServer('quoin') || (process.platform === 'linux' ? false : 'there is no /proc here');

test('a member whose log is not read serves, reports what it drops, and stops', { skip }, async (t) => {
  const output = new UnreadOutput();
  const member = await MemberProcess.launch('quoin', {
    launcher: output.launcher,
    flags: ['--log-outputs=stdout'],
  });
  const client = new RawClient(member.endpoint);
  t.after(async () => {
    client.close();
    await member.kill9();
    output.close();
  });
  // A new role is logged with its name, and JSON needs six bytes for each of these characters.
  let roles = 0;
  const fillLog = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) {
      const body = AuthRoleAddRequest.toBytes({ name: String(roles++).padEnd(20_000, '\u0001') });
      await client.unary('/etcdserverpb.Auth/RoleAdd', body);
    }
  };
  await fillLog();
  await put(client, 'k', 'v');
  const metrics = (await httpGet(`${member.clientUrl}/metrics`, 60_000)).body;
  const counted = Number(/^quoin_log_lines_dropped_total (\d+)$/m.exec(metrics)?.[1]);
  assert.ok(counted > 0);
  await eventually(() =>
    output
      .read()
      .some(({ msg, count }) => /^dropped log lines/.test(String(msg)) && Number(count) >= counted),
  );
  await fillLog();
  assert.equal((await member.stop()).signal, 'SIGTERM');
});
