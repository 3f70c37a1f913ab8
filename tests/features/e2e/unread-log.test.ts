import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AuthenticateRequest } from '../../../src/rpc/wire/index.js';
import {
  eventually,
  httpGet,
  MemberProcess,
  put,
  RawClient,
  skipWithoutServer,
  UnreadOutput,
} from '../../support/harness/index.js';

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
  // A failed login is logged with its name.
  const body = AuthenticateRequest.toBytes({ name: 'x'.repeat(100_000), password: '' });
  const fillLog = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) await client.unary('/etcdserverpb.Auth/Authenticate', body);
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
