/** Released links keep working: runs replay in the frozen build of release 0.5, and names open today's lessons and scenarios. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { crc32c } from '../../../src/base/stdx/index.js';
import * as current from '../../../src/simulation/lab/index.js';
import { fragmentOf, payloadOf, RELEASED_LINKS } from '../../../tests/support/fixtures/lab-links.js';
import { test } from '../../../tests/support/fixtures/unhooked-test.js';
import { REPOSITORY_ROOT } from '../../../tests/support/harness/repository.js';
import { SCENARIOS } from '../gallery/scenarios.js';
import { LESSON_IDS } from '../lessons/courses.js';
import { Session } from '../session/session.js';
import { isOldLink } from './old-link.js';
import { loadShared } from './replay.js';

const NAMES = [
  ...LESSON_IDS.map((id) => `lesson=${id}`),
  ...SCENARIOS.flatMap(({ id, broken }) =>
    broken ? [`gallery=${id}`, `gallery=${id}!`] : [`gallery=${id}`],
  ),
];

/** The calls below are the same in both engines. */
const frozenEngine = (): Promise<typeof current> =>
  import(pathToFileURL(join(REPOSITORY_ROOT, 'web/lab/release-0.5/engine.js')).href);

test('every released link replays to the event and the fingerprint it names', async () => {
  const { decodeFragment, LabRun } = await frozenEngine();
  assert.ok(RELEASED_LINKS.size >= 76);
  for (const [name, fragment] of RELEASED_LINKS) {
    const link = decodeFragment(fragment);
    assert.ok(isOldLink(`#${fragment}`) && link.kind === 'script' && link.end !== undefined, name);
    const { script, end } = link;
    const run = await LabRun.create(script);
    await run.runUntil({ event: end.event });
    assert.deepEqual({ event: run.eventCount, hash: run.hash }, end, name);
  }
});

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

test('#sim= replays a seed as the release that printed the link ran it', async () => {
  const { decodeFragment, SimRun } = await frozenEngine();
  for (const [fragment, hash] of [
    ['sim=1,0.1,f4694fac,0,0,etcd', 'dcf90a8604e263be'],
    ['sim=7,0.1,f4694fac,0,0,etcd', '29f922c8cd4941c0'],
    ['sim=14,0.1,f4694fac,0,0,etcd', 'b4daa28fcde67bdd'],
    ['sim=1,0.1,f4694fac', '3931d803ea6c895d'],
    ['sim=10,0.1,f4694fac', '713285e1df8a3ee9'],
    ['sim=1,0.1,29843ae1,0,0,etcd,3', 'be459f61df296684'],
    ['sim=7,0.2,29843ae1,0,0,etcd,3', '972cb77813b8f3c6'],
    ['sim=14,0.2,29843ae1,3,0,etcd,3', '7debdc32099596bc'],
    ['sim=3,0.2,29843ae1,4,2,etcd,3', '1530ac73cd27b01f'],
    ['sim=21,0.3,29843ae1,2,0,etcd,3', '6d4f81d69a5d66ae'],
    ['sim=10,0.1,29843ae1,2,0,legacy,3', 'f704d204775539aa'],
    ['sim=1,0.1,ebe3b324,0,0,etcd,4', 'ea8b6b9afba58703'],
    ['sim=4,0.1,ebe3b324,0,0,etcd,4', 'e3735d1aae9c6140'],
    ['sim=7,0.2,ebe3b324,0,0,etcd,4', '1a617e736456cef5'],
    ['sim=3,0.2,ebe3b324,4,2,etcd,4', '5de5fc75b21b09d9'],
    ['sim=12,0.1,ebe3b324,2,0,etcd,4', 'd8ad4649975d9e67'],
    ['sim=10,0.1,ebe3b324,2,0,legacy,4', '4b770016ef231940'],
  ] as const) {
    const link = decodeFragment(fragment);
    assert.ok(isOldLink(`#${fragment}`) && link.kind === 'sim');
    const run = SimRun.create(link);
    await run.runUntil({});
    assert.equal(run.hash, hash, fragment);
  }
});

test('every released name of a lesson or scenario still exists', () => {
  const released = [...RELEASED_LINKS.keys()].filter((name) => /^(lesson|gallery)=/.test(name));
  assert.deepEqual(
    released.filter((name) => !NAMES.includes(name)),
    [],
  );
});

test('names and new links do not open the frozen build', () => {
  const made = [current.encodeScript(current.labScript(1, 3)), current.encodeSimLink(1, 1, 'abc')];
  for (const fragment of ['', 'lab=10.', ...NAMES, ...made]) assert.ok(!isOldLink(`#${fragment}`), fragment);
});

test('version 5 keeps the default options and the numbers of the actions that were released', async () => {
  const frozen = await frozenEngine();
  for (const [name, fragment] of RELEASED_LINKS) {
    const old = frozen.decodeFragment(fragment);
    const link = current.decodeFragment(fragmentOf({ ...payloadOf(fragment), r: '0.6.0', e: undefined }));
    assert.ok(old.kind === 'script' && link.kind === 'script');
    assert.deepEqual(link.script.actions, old.script.actions, name);
    const [options, released] = [link.script.options, old.script.options];
    assert.deepEqual({ ...released, ...options }, { ...options, ...released }, name);
  }
});

/** Each line has a name, a link, and the checksum of the actions that the release reads from it. */
function linksOf(release: string): [name: string, fragment: string, checksum: string][] {
  return readFileSync(join(REPOSITORY_ROOT, `web/lab/share/released-links-${release}.txt`), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' ') as [string, string, string]);
}

test('the links of releases 0.7 and 0.8 open and run all their actions', async () => {
  const links = ['0.7', '0.8'].flatMap(linksOf);
  assert.equal(links.length, 16);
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

test('the links of releases 0.6 to 0.8 keep their names, actions and default options', () => {
  assert.equal(linksOf('0.6').length, 38);
  for (const [name, fragment, checksum] of ['0.6', '0.7', '0.8'].flatMap(linksOf)) {
    const link = current.decodeFragment(fragment);
    assert.ok(NAMES.includes(name) && !isOldLink(`#${fragment}`) && link.kind === 'script', name);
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
