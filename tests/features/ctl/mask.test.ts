/** IDs and hashes are printed without leading zeros, so a run can print one that is unusually short. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mask } from './mask.ts';

function masked(stdout: string): string {
  return mask({ code: 0, stdout, stderr: '' }, false, []).stdout;
}

/** Returns the prefixes of `digits` that have at least `shortest` digits. */
function prefixes(digits: string, shortest: number): string[] {
  return Array.from({ length: digits.length - shortest + 1 }, (_, i) => digits.slice(0, shortest + i));
}

test('a short ID is masked, with or without letters, and also in a base64 key', () => {
  for (const id of [...prefixes('817017d4e1231abc', 11), ...prefixes('8170171234567890', 11)]) {
    assert.equal(masked(`e/${id}\n`), 'e/<id>\n');
    assert.equal(masked(`{"key":"${btoa(`e/${id}`)}"}`), '{"key":"e/<id>"}');
    assert.equal(masked(`Member ${id.padStart(16)} removed`), 'Member <id> removed');
  }
});

test('the hash of a snapshot is masked at every length, and its counts are not', () => {
  for (const hash of [...prefixes('fe01cf57', 1), ...prefixes('12345678', 1)]) {
    assert.equal(masked(`${hash}, 4, 9, 20 kB\n`), '<hash>, 4, 9, <size>\n');
    assert.equal(masked(`│ ${hash} │  4 │  9 │  20 kB │\n`), '│<hash>│4│9│<size>│\n');
  }
});

test('ordinary keys and numbers are still compared', () => {
  const text = `{"key":"${btoa('e/cafe')}","revision":27,"granted-ttl":9000000000}`;
  assert.equal(masked(text), text);
});
