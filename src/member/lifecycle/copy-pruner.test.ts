// @ts-nocheck: the stand-ins have only the fields that the code reads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CopyPruner } from './copy-pruner.ts';

const MB = 1024 * 1024;
const HOLDER = {
  history: 'aa',
  outline: { applied: 50, terms: [{ index: 10, term: 3 }] },
  databaseBytes: 100 * MB,
};
const HELD = { history: 'aa', index: 40, term: 3 };

async function prepare(freeMb, notes) {
  const copies = Object.entries(notes).map(([name, note]) => ({ ...note, name, bytes: 200 * MB }));
  const count = copies.length;
  const pruner = new CopyPruner({
    copies: {
      list: async () => [...copies],
      remove: async (name) =>
        void copies.splice(
          copies.findIndex((copy) => copy.name === name),
          1,
        ),
      freeBytes: async () => (freeMb + 200 * (count - copies.length)) * MB,
    },
    actions: { record() {} },
    report: {},
    folderFlags: '--data-dir d',
  });
  const lack = await pruner.prepareFor(HOLDER);
  return { lack, left: copies.map(({ name }) => name) };
}

test('copies are deleted oldest first, and only while their room is needed', async () => {
  const notes = { first: HELD, second: HELD, third: HELD };
  assert.deepEqual(await prepare(1000, notes), { lack: undefined, left: ['first', 'second', 'third'] });
  assert.deepEqual(await prepare(10, notes), { lack: undefined, left: ['third'] });
});

test('a copy that the cluster is not known to hold stays, and the member says that it has no room', async () => {
  const notes = {
    kept: { ...HELD, isKept: true },
    foreign: { ...HELD, history: 'bb' },
    unknown: { ...HELD, history: undefined },
    unread: { history: 'aa' },
    ahead: { ...HELD, index: 60 },
    forked: { ...HELD, term: 2 },
  };
  const { lack, left } = await prepare(150, notes);
  assert.deepEqual(left, Object.keys(notes));
  assert.match(lack, /too little free space .* "quoinutl copies list --data-dir d"/);
});
