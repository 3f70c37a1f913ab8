/** Released links keep working: runs have the same actions, and names open today's lessons and scenarios. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32c } from '../../../src/base/stdx/index.ts';
import * as current from '../../../src/simulation/lab/index.ts';
import { linksOf } from '../../../tests/support/fixtures/lab-links.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { REPOSITORY_ROOT } from '../../../tests/support/harness/repository.ts';
import { SCENARIOS } from '../gallery/scenarios.ts';
import { LESSON_IDS } from '../lessons/courses.ts';
import { Session } from '../session/session.ts';
import { loadShared } from './replay.ts';

const NAMES = [
  ...LESSON_IDS.map((id) => `lesson=${id}`),
  ...SCENARIOS.flatMap(({ id, broken }) =>
    broken ? [`gallery=${id}`, `gallery=${id}!`] : [`gallery=${id}`],
  ),
];

test('the links of "How it works" name steps and scenarios that exist', () => {
  for (const page of ['how-it-works.md', 'how-it-works.zh-CN.md']) {
    const text = readFileSync(join(REPOSITORY_ROOT, 'docs/concepts', page), 'utf8');
    const named = Array.from(text.matchAll(/\/lab\/#([^)]+)/g), ([, fragment]) => fragment!);
    assert.ok(named.length > 0, page);
    assert.deepEqual(
      named.filter((fragment) => !NAMES.includes(fragment)),
      [],
    );
  }
});

test('links of versions 1 to 4, and seeds of the former peer protocol, are outdated and not damaged', () => {
  const scripts = [1, 2, 3, 4].map((version) => `lab=${version}.00000000.abc`);
  const seeds = ['', ',0,0,etcd', ',0,0,etcd,4', ',0,0,legacy,5,0.9.0,'].map(
    (end) => `sim=1,0.1,f4694fac${end}`,
  );
  for (const fragment of [...scripts, ...seeds])
    assert.throws(() => current.decodeFragment(fragment), current.OutdatedLinkError, fragment);
  for (const fragment of ['lab=10.', 'sim=1'])
    assert.throws(() => current.decodeFragment(fragment), /is of version/, fragment);
});

test('the links of the last release open and run all their actions', async () => {
  const links = linksOf('0.10');
  assert.equal(links.length, 8);
  for (const [name, fragment] of links) {
    const link = current.decodeFragment(fragment);
    assert.ok(link.kind === 'script' && link.end !== undefined, name);
    const session = await Session.create(link.script);
    await loadShared(session, link.script, link.end);
    const actionsOf = ({ actions }: current.LabScript) => actions.map(({ action }) => action);
    assert.deepEqual(actionsOf(session.script()), actionsOf(link.script), name);
    assert.ok(session.view().timeMs >= Math.max(...link.script.actions.map(({ atMs }) => atMs!)), name);
    const requests = actionsOf(link.script).filter(({ kind }) => kind === 'put');
    assert.ok(session.view().operations.length >= requests.length, name);
  }
});

test('the links of version 5 keep their names, actions and default options', () => {
  assert.equal(linksOf('0.6').length, 38);
  for (const [name, fragment, checksum] of ['0.6', '0.9', '0.10'].flatMap(linksOf)) {
    const link = current.decodeFragment(fragment);
    assert.ok(NAMES.includes(name) && link.kind === 'script', name);
    assert.equal(crc32c(Buffer.from(JSON.stringify(link.script.actions))).toString(16), checksum, name);
  }
  const released = {
    ...{ preVote: true, checkQuorum: true, leaseReads: false, failover: true, priorities: [], mutants: [] },
    ...{ heartbeatMs: 100, electionMs: 1000, messageMs: 20, messageJitterMs: 10, lossChance: 0, diskMs: 5 },
    ...{ smallAppends: false, snapshotCount: 10_000, keptEntries: 5000 },
  };
  assert.deepEqual(current.DEFAULT_LAB_OPTIONS, { ...current.DEFAULT_LAB_OPTIONS, ...released });
  assert.deepEqual(current.decodeFragment('sim=1,0.1,de1eded3,2,1,etcd,5,0.6.0,'), {
    ...{ kind: 'sim', release: '0.6.0', commit: 'de1eded3', hash: undefined },
    ...{ seed: 1, minutes: 0.1, leaseClients: 2, guests: 1 },
  });
});
