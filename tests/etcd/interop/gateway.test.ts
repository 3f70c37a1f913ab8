/** Real etcd and Quoin get the same requests on their JSON gateways. Quoin responds as 3.7 does, and adds the error fields of 3.5. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { post } from '../../support/harness/clients/gateway.ts';
import { findEtcdServer, MemberProcess, type Program, skipUnless } from '../../support/harness/index.ts';
import { GatewayScenario } from './gateway-scenario.ts';

const skipWithout = (line: string) =>
  skipUnless(findEtcdServer(line) !== undefined, `QUOIN_ETCD names no folder with etcd ${line}`);

/** Returns the results of etcd and of Quoin. */
async function playBoth<T>(line: string, play: (url: string) => Promise<T>): Promise<[T, T]> {
  const playOn = async (program: Program): Promise<T> => {
    const member = await MemberProcess.launch(
      program,
      program === 'etcd' ? { path: findEtcdServer(line)! } : {},
    );
    return play(member.clientUrl).finally(() => member.kill9());
  };
  return [await playOn('etcd'), await playOn('quoin')];
}

test("the JSON gateway responds like etcd's", { skip: skipWithout('3.7') }, async () => {
  const [etcd, quoin] = await playBoth('3.7', GatewayScenario.run);
  assert.ok(etcd.length > 150, `${etcd.length} answers`);
  assert.deepEqual(quoin, etcd);
});

async function errorsOf(url: string): Promise<Record<string, unknown>[]> {
  const errors = [];
  for (const path of ['kv/range', 'lease/revoke', 'auth/authenticate'])
    errors.push(JSON.parse((await post(url, `/v3/${path}`, {})).text));
  await post(url, '/v3/auth/user/add', { name: 'root', password: 'secret' });
  await post(url, '/v3/auth/user/grant', { user: 'root', role: 'root' });
  await post(url, '/v3/auth/enable', {});
  errors.push(JSON.parse((await post(url, '/v3/lease/keepalive', { ID: '1' })).text).error);
  return errors;
}

test('errors of calls and of streams have every field of etcd 3.5', {
  skip: skipWithout('3.5'),
}, async () => {
  const [etcd, quoin] = await playBoth('3.5', errorsOf);
  assert.ok('error' in etcd[0]! && 'http_code' in etcd.at(-1)!, "this is not upstream's build of etcd 3.5");
  for (const [i, error] of etcd.entries()) assert.deepEqual(quoin[i], { ...quoin[i], ...error });
});
