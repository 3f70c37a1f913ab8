/** The autopilot follows the list in its configuration file. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { MemberProcess, tempDir } from '../../support/harness/index.ts';
import { copiesOf, ctl, logs, settled } from './autopilot-support.ts';

const fileOf = (member: MemberProcess): string => join(member.dataDir, '..', `${member.name}.yml`);

function configure(member: MemberProcess, listed: readonly MemberProcess[] | string): void {
  const settings = {
    name: member.name,
    'data-dir': member.dataDir,
    'listen-client-urls': member.clientUrl,
    'advertise-client-urls': member.clientUrl,
    'listen-peer-urls': member.peerUrl,
    'initial-advertise-peer-urls': member.peerUrl,
    'initial-cluster':
      typeof listed === 'string' ? listed : listed.map((each) => `${each.name}=${each.peerUrl}`).join(),
    'heartbeat-interval': 50,
    'election-timeout': 300,
    autopilot: true,
  };
  writeFileSync(fileOf(member), JSON.stringify(settings));
}

/** Starts the members a, b and c, and prepares d. */
async function launch(t: TestContext): Promise<MemberProcess[]> {
  const folder = tempDir('lists');
  const members: MemberProcess[] = [];
  for (const name of 'abcd') {
    const flags = [`--config-file=${join(folder, `${name}.yml`)}`];
    members.push(await MemberProcess.prepare('quoin', { name, dataDir: join(folder, name), flags }));
  }
  t.after(() => Promise.all(members.filter(({ isRunning }) => isRunning).map((each) => each.kill9())));
  const first = members.slice(0, 3);
  for (const member of first) configure(member, first);
  await Promise.all(first.map((member) => member.start()));
  return members;
}

test('a dead host is replaced under a new name without a restart, and stays out when it boots again', async (t) => {
  const [a, b, c, d] = await launch(t);
  await ctl(a!, 'put', 'key', 'kept');
  await c!.kill9();
  const after = [a!, b!, d!];
  for (const member of after) configure(member, after);
  d!.spawn();
  await settled(after);
  c!.spawn();
  await logs(c!, /no running voter lists it, so it stays out and keeps its data/);
  assert.deepEqual([copiesOf(c!), existsSync(join(c!.dataDir, 'member/wal'))], [[], true]);
  await settled(after);

  const all = [...after, c!];
  for (const member of all) configure(member, all);
  await settled(all);
  assert.equal(await ctl(c!, 'get', 'key', '--print-value-only'), 'kept');
});

test('an invalid list is ignored, and a member leaves only when the others have omitted it too', async (t) => {
  const [a, b, c] = await launch(t);
  configure(c!, 'a');
  await logs(c!, /ignoring the members in the changed configuration file.*malformed entry/);
  configure(c!, [a!, b!]);
  configure(a!, [a!, b!]);
  await logs(c!, /it leaves only when the lists of these voters do too: (a \(\w+\), )?b /);
  await settled([a!, b!, c!]);
  configure(b!, [a!, b!]);
  assert.equal((await c!.waitExit()).code, 0);
  await settled([a!, b!]);
});
