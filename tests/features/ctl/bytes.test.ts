/** Keys and values that are no UTF-8 reach the cluster as they were given. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { rawBytes, rawText } from '../../../src/programs/tool/raw-text.ts';
import { QUOINCTL, runnerOf } from './runners.ts';

async function inShell(script: string): Promise<string> {
  await using server = await startServer({ memory: true });
  const env = { CTL: QUOINCTL, ETCDCTL_ENDPOINTS: server.endpoints.join() };
  const line = `${script} >/dev/null; "$CTL" get --prefix '' --hex`;
  const { stdout, stderr } = await runnerOf('sh')(['-c', line], { input: '', env });
  return stderr + stdout.replaceAll('\\x', '').replaceAll('\n', ' ');
}

test('any two bytes come back, beside a character whose second half looks like one', () => {
  for (let pair = 0; pair < 65_536; pair++) {
    const bytes = Buffer.concat([Buffer.from('\u{1f4a1}'), Buffer.of(pair >> 8, pair & 0xff)]);
    assert.deepEqual(rawBytes(rawText(bytes)), bytes);
  }
});

test('in a transaction, escaped or not', async () => {
  const input = String.raw`\nput a "\\xff\\x00"\nput b \374\nput c "\374"\nput d à\n\n\n`;
  assert.equal(await inShell(`printf '${input}' | "$CTL" txn`), '61 ff00 62 fc 63 fc 64 c3a0 ');
});

test('an escape that means nothing is refused', async () => {
  assert.equal(
    await inShell(String.raw`printf '\nput a "C:\\dir"\n\n\n' | "$CTL" txn`),
    'Error: invalid syntax\n',
  );
});

test('as arguments', { skip: process.platform !== 'linux' }, async () => {
  assert.equal(await inShell(String.raw`"$CTL" put "$(printf '\376')" "$(printf 'a\377')"`), 'fe 61ff ');
});
