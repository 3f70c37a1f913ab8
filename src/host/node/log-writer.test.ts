import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually, tempDir } from '../../../tests/support/harness/index.ts';
import { openLogFile } from './log-destination.ts';
import { LogWriter } from './log-writer.ts';

const skip = process.platform === 'linux' ? false : 'there is no /proc here';
const OPTIONS = { queueBytesMax: 100_000, droppedLine: (count: number) => `dropped ${count}\n` };

for (const isNonBlocking of [true, false]) {
  const kind = isNonBlocking ? 'a pipe' : 'a destination that blocks';
  test(`${kind} that nobody reads gets whole lines in order, and the count of the others`, {
    skip,
  }, async () => {
    const path = join(tempDir('log'), 'pipe');
    execFileSync('mkfifo', [path]);
    const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const blocking = openSync(path, 'w');
    const destination = isNonBlocking
      ? openLogFile(path)
      : { descriptor: blocking, isNonBlocking, close() {} };
    const writer = new LogWriter(destination, OPTIONS);
    // The first line is longer than the pipe, so it is written in parts.
    const lineOf = (i: number): string => `${i} ${'x'.repeat(i === 0 ? 90_000 : 5000)}`;
    for (let i = 0; i < 100; i++) writer.write(`${lineOf(i)}\n`);
    let text = '';
    const chunk = Buffer.alloc(65_536);
    await eventually(() => {
      text += chunk.toString('utf8', 0, readSync(reader, chunk));
      return text.endsWith(`${lineOf(99)}\n`);
    });
    const kept = Array.from({ length: 19 }, (_, i) => lineOf(81 + i));
    await writer.close(0);
    for (const descriptor of [reader, blocking]) closeSync(descriptor);
    assert.ok(text === `${[lineOf(0), 'dropped 80', ...kept].join('\n')}\n`);
    assert.equal(writer.droppedCount, 80);
  });
}

test('while it may block, a line is in the file at once', async () => {
  const path = join(tempDir('log'), 'file');
  const writer = new LogWriter(openLogFile(path), OPTIONS);
  writer.mayBlock = true;
  writer.write('one\n');
  writer.write('two\n');
  assert.equal(readFileSync(path, 'utf8'), 'one\ntwo\n');
  await writer.close(0);
});

test('a process that crashes writes its last lines to a file and to a pipe', () => {
  const path = join(tempDir('log'), 'file');
  const program = `
    import { JsonLog } from ${JSON.stringify(new URL('./json-log.ts', import.meta.url))};
    const log = new JsonLog({ level: 'info', format: 'json', outputs: ['stdout', process.argv[1]] });
    for (let i = 0; i < 3; i++) log.log('info', 'line', { i, text: 'x'.repeat(200_000) });
    throw new Error('a bug');`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program, path], {
    encoding: 'utf8',
  });
  for (const text of [stdout, readFileSync(path, 'utf8')])
    assert.deepEqual(
      text
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line).i),
      [0, 1, 2],
    );
});
