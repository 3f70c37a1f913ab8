/** Real etcd and Quoin get the same requests on their JSON gateways. Quoin responds as 3.7 does, and adds the error fields of 3.5. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LineStream, post } from '../harness/clients/gateway.js';
import { findEtcdServer, MemberProcess, type Program, skipUnless } from '../harness/index.js';
import { GatewayScenario } from './gateway-scenario.js';

const skipWithout = (line: string) =>
  skipUnless(findEtcdServer(line) !== undefined, `QUOIN_ETCD names no folder with etcd ${line}`);

/** Returns the results of etcd and of Quoin. */
async function playBoth<T>(line: string, play: (member: MemberProcess) => Promise<T>): Promise<[T, T]> {
  const playOn = async (program: Program): Promise<T> => {
    const member = await MemberProcess.launch(
      program,
      program === 'etcd' ? { path: findEtcdServer(line)! } : {},
    );
    return play(member).finally(() => member.kill9());
  };
  return [await playOn('etcd'), await playOn('quoin')];
}

test("the JSON gateway responds like etcd's", { skip: skipWithout('3.7') }, async () => {
  const [etcd, quoin] = await playBoth('3.7', ({ clientUrl }) => GatewayScenario.run(clientUrl));
  assert.ok(etcd.length > 150, `${etcd.length} answers`);
  assert.deepEqual(quoin, etcd);
});

async function errorsOf(member: MemberProcess): Promise<Record<string, unknown>[]> {
  const url = member.clientUrl;
  const errors = [];
  for (const path of ['kv/range', 'lease/revoke', 'auth/authenticate'])
    errors.push(JSON.parse((await post(url, `/v3/${path}`, {})).text));
  const stream = new LineStream(url, '/v3/watch');
  stream.send({ create_request: { key: 'YQ==' } });
  stream.finish();
  await stream.read();
  await member.stop('SIGTERM');
  errors.push(((await stream.read()) as { error: unknown }).error);
  stream.close();
  return errors;
}

test(
  'errors of calls and of streams have every field of etcd 3.5',
  { skip: skipWithout('3.5') },
  async () => {
    const [etcd, quoin] = await playBoth('3.5', errorsOf);
    assert.ok('error' in etcd[0]! && 'http_code' in etcd.at(-1)!, "this is not upstream's build of etcd 3.5");
    // At a stop, etcd's gateway cancels its streams, and Quoin reports that it is unavailable.
    const [theirs, ours] = [etcd.pop()!, quoin.pop()!];
    for (const [name, value] of Object.entries(theirs)) assert.equal(typeof ours[name], typeof value, name);
    for (const [i, error] of etcd.entries()) assert.deepEqual(quoin[i], { ...quoin[i], ...error });
  },
);
