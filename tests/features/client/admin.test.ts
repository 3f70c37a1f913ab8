import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { sleep } from '../../support/harness/index.ts';
import { failureOf, runScenarios, type Scenarios } from './scenarios.ts';

const maintenance: Scenarios = {
  'the status of the member': async ({ client, program, member }) => {
    const status = await client.maintenance.status({ endpoint: member.endpoint });
    assert.equal(status.leader, status.header?.memberId);
    assert.ok(status.dbSize > 0);
    if (program === 'etcd') assert.match(status.version, /^3\.\d+\.\d+/);
  },
  'the members': async ({ client, member }) => {
    const members = await client.members.list();
    assert.equal(members.length, 1);
    assert.deepEqual([members[0]!.name, members[0]!.clientUrls], [member.name, [member.clientUrl]]);
  },
  'a learner comes and goes': async ({ client }) => {
    const learner = await client.members.add(['http://127.0.0.1:1'], { isLearner: true });
    assert.equal(learner.isLearner, true);
    await client.members.update(learner.id, ['http://127.0.0.1:2']);
    const known = (await client.members.list()).find((member) => member.id === learner.id);
    assert.deepEqual(known?.peerUrls, ['http://127.0.0.1:2']);
    assert.equal((await failureOf(client.members.promote(learner.id)))['reason'], 'LEARNER_NOT_READY');
    await client.members.remove(learner.id);
    assert.equal((await client.members.list()).length, 1);
  },
  'alarms are given and taken back': async ({ client }) => {
    assert.deepEqual(await client.maintenance.alarms(), []);
    const { header } = await client.maintenance.status();
    const memberId = header!.memberId;
    await client.rpc.maintenance.alarm({ action: 1, memberId, alarm: 1 });
    assert.deepEqual(await client.maintenance.alarms(), [{ memberId, type: 'NOSPACE' }]);
    const error = await failureOf(client.put('full', 'x'));
    assert.equal(error['reason'], 'NO_SPACE');
    await client.maintenance.disarm({ memberId, type: 'NOSPACE' });
    assert.deepEqual(await client.maintenance.alarms(), []);
    await client.put('full', 'x');
  },
  'a snapshot ends with the hash of what comes before': async ({ client, keys }) => {
    await keys.put('a', 'x'.repeat(100_000));
    const hash = createHash('sha256');
    let last: Buffer = Buffer.alloc(0);
    let total = 0;
    for await (const blob of client.maintenance.snapshot()) {
      total += blob.length;
      last = Buffer.concat([last, blob]);
      if (last.length > 32) {
        hash.update(last.subarray(0, -32));
        last = last.subarray(-32);
      }
    }
    assert.ok(total > 100_000);
    assert.deepEqual(hash.digest(), last);
  },
  'hash, defragment, compact': async ({ client, keys }) => {
    const { revision } = await keys.put('a', '1');
    const before = await client.maintenance.hash(revision);
    await client.maintenance.defragment();
    assert.equal((await client.maintenance.hash(revision)).hash, before.hash);
    await keys.put('a', '2');
    await client.maintenance.compact(revision, { physical: true });
    const error = await failureOf(client.maintenance.compact(revision));
    assert.equal(error['reason'], 'COMPACTED');
  },
  'a leader cannot be moved to a member that does not exist': async ({ client }) => {
    assert.equal((await failureOf(client.maintenance.moveLeader(1n)))['reason'], 'BAD_TRANSFEREE');
  },
  'users, roles and what they may': async ({ client }) => {
    await client.roles.add('reader');
    await client.roles.grant('reader', 'read', { prefix: 'config/' });
    await client.roles.grant('reader', 'readwrite', { key: 'mine' });
    await client.roles.grant('reader', 'write', { from: 'x' });
    assert.deepEqual(await client.roles.permissions('reader'), [
      { access: 'read', from: 'config/', to: 'config0' },
      { access: 'readwrite', from: 'mine', to: undefined },
      { access: 'write', from: 'x', to: '\0' },
    ]);
    await client.roles.revoke('reader', { key: 'mine' });
    assert.equal((await client.roles.permissions('reader')).length, 2);
    await client.users.add('ann', 'secret');
    await client.users.grant('ann', 'reader');
    assert.deepEqual(await client.users.roles('ann'), ['reader']);
    assert.ok((await client.users.list()).includes('ann'));
    await client.users.changePassword('ann', 'other');
    await client.users.revoke('ann', 'reader');
    await client.users.remove('ann');
    await client.roles.remove('reader');
    assert.equal((await client.roles.list()).includes('reader'), false);
    assert.equal((await failureOf(client.users.roles('ann')))['reason'], 'USER_NOT_FOUND');
  },
  'an access that does not exist is refused': async ({ client }) => {
    const granted = client.roles.grant('r', 'rw' as never, { key: 'a' });
    assert.equal((await failureOf(granted))['reason'], 'INVALID_ARGUMENT');
  },
};

const auth: Scenarios = {
  'nobody is let in without a name once auth is enabled': async (stage) => {
    const { client, version } = stage;
    await client.users.add('root', 'r');
    await client.roles.add('root');
    await client.users.grant('root', 'root');
    await client.roles.add('reader');
    await client.roles.grant('reader', 'read', { prefix: 'open/' });
    await client.users.add('ann', 'a');
    await client.users.grant('ann', 'reader');
    // AuthStatus came with 3.5.
    if (version >= 305) assert.equal(await client.auth.isEnabled(), false);
    await client.auth.enable();
    const error = await failureOf(client.get('open/a'));
    assert.equal(error['reason'], 'USER_EMPTY');
  },
  'by name and password': async (stage) => {
    const root = stage.connect({ user: { name: 'root', password: 'r' } });
    await root.put('open/a', '1');
    const ann = stage.connect({ user: { name: 'ann', password: 'a' } });
    assert.equal((await ann.get('open/a'))?.value, '1');
    assert.equal((await failureOf(ann.put('open/a', '2')))['reason'], 'PERMISSION_DENIED');
    assert.equal((await failureOf(ann.get('closed')))['reason'], 'PERMISSION_DENIED');
  },
  'a wrong password is told once, and not tried again': async (stage) => {
    const wrong = stage.connect({ user: { name: 'ann', password: 'no' } });
    assert.equal((await failureOf(wrong.get('open/a')))['reason'], 'AUTH_FAILED');
  },
  'a watch and a lease of a user': async (stage) => {
    const root = stage.connect({ user: { name: 'root', password: 'r' } });
    const ann = stage.connect({ user: { name: 'ann', password: 'a' } });
    await using watch = ann.prefix('open/').watch();
    await watch.started;
    const lease = await root.lease({ ttl: 2 });
    await root.put('open/b', '1', { lease });
    assert.equal((await watch.next()).value?.key, 'b');
    await lease.revoke();
    assert.equal((await watch.next()).value?.type, 'delete');
    assert.equal((await failureOf(ann.prefix('closed/').watch().next()))['reason'], 'PERMISSION_DENIED');
  },
  'a change of rights makes the token old; the client logs in again by itself': async (stage) => {
    const root = stage.connect({ user: { name: 'root', password: 'r' } });
    const ann = stage.connect({ user: { name: 'ann', password: 'a' } });
    for (let i = 0; i < 5; i++) {
      await ann.get('open/a');
      await root.roles.grant('reader', 'read', { prefix: `more${i}/` });
      assert.equal(await ann.get(`more${i}/a`), undefined);
    }
  },
  'and after the server has forgotten all tokens, in a running watch, too': async (stage) => {
    const root = stage.connect({ user: { name: 'root', password: 'r' } });
    const before = await root.put('open/a', 'before');
    await using watch = root.prefix('open/').watch();
    await watch.started;
    // Past the backend's next commit, so that no replay of the log brings the token back.
    await sleep(500);
    await stage.member.stop('SIGKILL');
    await stage.member.start();
    assert.equal((await root.put('open/a', 'after')).revision, before.revision + 1);
    assert.equal((await watch.next()).value?.entry?.value, 'after');
  },
  'until it is disabled': async (stage) => {
    const root = stage.connect({ user: { name: 'root', password: 'r' } });
    await root.auth.disable();
    assert.equal((await stage.client.get('open/a'))?.value, 'after');
    await root.put('open/a', 'still');
  },
};

runScenarios('maintenance', maintenance);
runScenarios('users', auth);
