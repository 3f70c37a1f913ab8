import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '../../server/index.ts';
import { isJustRestored } from './restored-state.ts';

test('a log that begins within term 1 is a restored one only if the member has keys', () => {
  const memberAt = (revision: number) =>
    ({
      beginsRestored: true,
      describe: () => ({ outline: { applied: 3, terms: [{ index: 3, term: 1 }] } }),
      raftStatus: () => ({ lastIndex: 3 }),
      machine: { store: { revision } },
    }) as unknown as Member;
  assert.deepEqual([isJustRestored(memberAt(2)), isJustRestored(memberAt(1))], [true, false]);
});
