/** Logins against a server that refuses or ignores them. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { Reason } from '../../../src/rpc/wire/index.ts';
import { failureOf } from './scenarios.ts';
import { type Act, ScriptedServer } from './scripted-server.ts';

/** A call that waits for ever fails its test. */
const BOUNDED = { timeout: 30_000 };

async function stage(t: TestContext, script: readonly Act[]) {
  const server = await ScriptedServer.start(script);
  const client = connect({ endpoints: server.endpoint, user: { name: 'ann', password: 'a' }, timeoutMs: 0 });
  t.after(() => {
    client.close();
    server.close();
  });
  return { server, client };
}

test('a login does not show the token that was refused', BOUNDED, async (t) => {
  const { server, client } = await stage(t, ['answer', Reason.INVALID_AUTH_TOKEN]);
  await client.put('a', '1');
  assert.deepEqual(server.requests, ['Authenticate', 'Put', 'Authenticate', 'Put']);
  const tokens = server.metadata.filter((field) => field.startsWith('token'));
  assert.deepEqual(tokens, ['token: issued', 'token: issued']);
});

test('a rejected login fails the call, and the next call logs in again', BOUNDED, async (t) => {
  const { server, client } = await stage(t, [Reason.INVALID_AUTH_TOKEN]);
  assert.equal((await failureOf(client.put('a', '1')))['reason'], 'INVALID_AUTH_TOKEN');
  await client.put('a', '1');
  assert.deepEqual(server.requests, ['Authenticate', 'Authenticate', 'Put']);
});

test('a call waits for a login no longer than its own deadline', BOUNDED, async (t) => {
  const { client } = await stage(t, ['ignore']);
  const error = await failureOf(client.put('a', '1', { timeoutMs: 200 }));
  assert.deepEqual([error['reason'], error['mayHaveBeenDone']], ['DEADLINE_EXCEEDED', false]);
});

test('nor does a stream', BOUNDED, async (t) => {
  const { client } = await stage(t, ['ignore']);
  const blobs = client.maintenance.snapshot({ timeoutMs: 200 })[Symbol.asyncIterator]();
  assert.equal((await failureOf(blobs.next()))['reason'], 'DEADLINE_EXCEEDED');
});

test('a write outlasts any number of changes of users', BOUNDED, async (t) => {
  const changed = Reason.AUTH_OLD_REVISION;
  const byPassword = await stage(t, ['answer', changed, 'answer', changed, 'answer', changed]);
  await byPassword.client.put('a', '1');

  const server = await ScriptedServer.start([changed, changed, changed, 'answer', changed]);
  t.after(() => server.close());
  await using byCertificate = connect(server.endpoint);
  await byCertificate.put('a', '1');
  assert.equal(server.requests.length, 4);
  // A token that was issued elsewhere stays too old.
  await using byToken = connect({ endpoints: server.endpoint, token: 'old' });
  assert.equal((await failureOf(byToken.put('a', '1')))['reason'], 'AUTH_OLD_REVISION');
});

test('a timeout after a new login is not reported as the refusal of the old token', BOUNDED, async (t) => {
  const { client } = await stage(t, ['answer', 'answer', Reason.INVALID_AUTH_TOKEN, 'answer', 'ignore']);
  await client.get('a');
  assert.equal((await failureOf(client.get('a', { timeoutMs: 500 })))['reason'], 'DEADLINE_EXCEEDED');
});

test(
  'a read outlasts the restarts of several members, each of which forgets its token',
  BOUNDED,
  async (t) => {
    const restart: Act[] = [Reason.STOPPED, Reason.INVALID_AUTH_TOKEN, 'answer'];
    const { client } = await stage(t, ['answer', ...restart, ...restart, ...restart]);
    await client.get('a');
  },
);
