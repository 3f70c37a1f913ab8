/**
 * Links that are out in the world open the runs they were made of: `released-links.txt` holds one for the beginning of
 * each guided step, for each scenario and for some runs of random actions. A change of what consensus sends or decides
 * changes runs, and needs new links here and a word in the notes of the release.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeFragment, LabRun, SimRun } from '../../../src/simulation/lab/index.js';
import { test } from '../../../tests/support/fixtures/unhooked-test.js';
import { REPOSITORY_ROOT } from '../../../tests/support/harness/index.js';
import { SCENARIOS } from '../gallery/scenarios.js';
import { LESSON_IDS, placeOf } from '../lessons/courses.js';
import { rehearse } from '../lessons/rehearse.js';

const LINKS = new Map(
  readFileSync(join(REPOSITORY_ROOT, 'web/lab/share/released-links.txt'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' ') as [string, string]),
);

function linkOf(name: string) {
  const link = decodeFragment(LINKS.get(name) ?? '');
  assert.ok(link.kind === 'script' && link.end !== undefined, name);
  return { script: link.script, end: link.end };
}

test('every released link replays to the event and the fingerprint it names', async () => {
  assert.ok(LINKS.size >= 76);
  for (const name of LINKS.keys()) {
    const { script, end } = linkOf(name);
    const run = await LabRun.create(script);
    await run.runUntil({ event: end.event });
    assert.deepEqual({ event: run.eventCount, hash: run.hash }, end, name);
  }
});

test('the links of "How it works" name steps and scenarios that exist', () => {
  const known = [...LESSON_IDS.map((id) => `lesson=${id}`), ...SCENARIOS.map(({ id }) => `gallery=${id}`)];
  for (const page of ['how-it-works.md', 'how-it-works.zh-CN.md']) {
    const text = readFileSync(join(REPOSITORY_ROOT, 'docs/concepts', page), 'utf8');
    const named = Array.from(text.matchAll(/\/lab\/#([^)]+)/g), ([, fragment]) => fragment!);
    assert.ok(named.length > 0, page);
    assert.deepEqual(
      named.filter((fragment) => !known.includes(fragment)),
      [],
    );
  }
});

test('#sim= replays a seed as the release that printed the link ran it', async () => {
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
    assert.ok(link.kind === 'sim');
    const run = SimRun.create(link);
    await run.runUntil({});
    assert.equal(run.hash, hash, fragment);
  }
});

test('#lesson= opens the run that it opened when it was released', async () => {
  for (const id of LESSON_IDS) {
    const { course, index } = placeOf(id)!;
    const { bookmark } = await rehearse(course, index);
    const { script, end } = linkOf(`lesson=${id}`);
    assert.deepEqual(bookmark, { script, event: end.event }, id);
  }
});

test('#gallery= opens the run that it opened when it was released, with its rule and without', () => {
  for (const { id, script, broken } of SCENARIOS) {
    assert.deepEqual(linkOf(`gallery=${id}`).script, script, id);
    if (broken !== undefined) assert.deepEqual(linkOf(`gallery=${id}!`).script, broken.script, id);
  }
});
