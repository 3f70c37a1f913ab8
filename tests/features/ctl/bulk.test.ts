/** Commands that go through many keys: they show how far they are, and do not keep what they have printed. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { test } from 'node:test';
import { runCtl } from '../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../src/programs/ctl/terminal.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { type RunningServer, startServer } from '../../../src/programs/exports/server.ts';
import { tempDir } from '../../support/harness/index.ts';

const KEYS = 3000;
const ERASE = '\r\x1b[K';

async function filledServer(): Promise<RunningServer> {
  const server = await startServer({ memory: true });
  await using client = connect(server.endpoints[0]!);
  for (let from = 0; from < KEYS; from += 100) {
    const success = Array.from({ length: 100 }, (_, i) => ({
      requestPut: { key: Buffer.from(`k${from + i}`), value: Buffer.alloc(100, 'v') },
    }));
    await client.rpc.kv.txn({ success });
  }
  return server;
}

/** Runs a command whose errors go to a terminal. `screen` has both outputs in the order of their writes. */
async function run(
  { endpoints }: RunningServer,
  line: string,
  onWrite = (_text: string): void => {},
  timeout = '60s',
) {
  let screen = '';
  const stream = (): Writable =>
    new Writable({
      write(chunk, _encoding, done) {
        screen += chunk;
        onWrite(String(chunk));
        done();
      },
    });
  const errors = Object.assign(stream(), { isTTY: true });
  const env = { ETCDCTL_ENDPOINTS: endpoints.join(), ETCDCTL_COMMAND_TIMEOUT: timeout };
  const terminal = new Terminal({ input: Readable.from([]), output: stream(), errors }, env);
  const code = await runCtl(line.split(' '), terminal, 'quoinctl');
  return { code, screen };
}

/** What remains of a screen once its progress lines have been erased. */
const remaining = (screen: string): string =>
  screen
    .split('\n')
    .map((line) => line.split(ERASE).at(-1))
    .join('\n');

test('find shows its progress, and erases it before each key', async () => {
  await using server = await filledServer();
  const { screen } = await run(server, 'find k');
  assert.match(screen, /searching: \d+%/);
  assert.equal(remaining(screen).match(/^k\d+$/gm)?.length, KEYS);
  assert.doesNotMatch(remaining(screen), /searching/);
});

test('undo shows its progress while it compares the keys', async () => {
  await using server = await filledServer();
  const { code, screen } = await run(server, 'undo --prefix k --to-revision=30 --dry-run');
  assert.equal(code, 0);
  assert.match(screen, /comparing: \d+ keys/);
  assert.doesNotMatch(remaining(screen), /comparing/);
});

test('make-mirror shows its progress before it follows the changes, and erases it before an error', async () => {
  await using server = await filledServer();
  await run(server, 'put copy/extra v');
  const mirror = `make-mirror --prefix=k --dest-prefix=copy/ ${server.endpoints[0]}`;
  const refused = await run(server, mirror);
  assert.match(refused.screen, /checking the destination: 1 key/);
  assert.match(remaining(refused.screen), /^Error: the destination has 1 key/);
});

test('import shows that it reads its file', async () => {
  await using server = await startServer({ memory: true });
  const path = join(tempDir('import'), 'keys.json');
  writeFileSync(path, '{');
  const { screen } = await run(server, `import ${path}`);
  assert.match(screen, /reading the file/);
  assert.match(remaining(screen), /^Error: /);
});

test('get --stream prints each piece as it arrives, and says if the output is incomplete', async () => {
  await using server = await filledServer();
  const whole = await run(server, 'get --prefix k');
  const writes: string[] = [];
  const streamed = await run(server, 'get --prefix k --stream', (text) => writes.push(text));
  assert.deepEqual(streamed, whole);
  assert.ok(writes.length > 1);
  await run(server, `put l ${'v'.repeat(1_000_000)}`);
  const cut = await run(server, 'get k m --stream --max-recv-bytes=900000');
  assert.equal(cut.code, 1);
  assert.match(cut.screen, /^k0\n.*The output is incomplete: it ends after \d+ keys/s);
});

test('the time limit of get --stream leaves out an output that blocks', async () => {
  await using server = await filledServer();
  let blockMs = 5000;
  const block = (): void => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
    blockMs = 0;
  };
  const { code, screen } = await run(server, 'get --prefix k --stream', block, '4s');
  assert.equal(code, 0, screen.slice(-200));
});

test('import prints the changes of each batch before it reads the current values of the next', async () => {
  await using server = await filledServer();
  const path = join(tempDir('bulk'), 'keys.json');
  const keys = Array.from({ length: 6 }, (_, i) => ({ key: `k${i}`, value: 'new' }));
  writeFileSync(path, JSON.stringify({ keys }));
  const counts: number[] = [];
  const { screen } = await run(server, `import ${path} --dry-run --max-txn-ops=2`, (text) => {
    if (text.startsWith('change')) counts.push(text.match(/^change/gm)!.length);
  });
  assert.deepEqual(counts, [2, 2, 2]);
  assert.doesNotMatch(remaining(screen), /comparing/);
});

test('get formats no more than a slow reader takes', async () => {
  await using server = await filledServer();
  let [printedBytes, waitingBytesMax] = [0, 0];
  const output = new Writable({
    write(chunk, _encoding, done) {
      printedBytes += chunk.length;
      setImmediate(() => {
        waitingBytesMax = Math.max(waitingBytesMax, this.writableLength);
        done();
      });
    },
  });
  const streams = { input: Readable.from([]), output, errors: process.stderr };
  const terminal = new Terminal(streams, { ETCDCTL_ENDPOINTS: server.endpoints.join() });
  assert.equal(await runCtl(['get', '--prefix', 'k', '--hex'], terminal, 'quoinctl'), 0);
  await finished(output.end());
  assert.ok(printedBytes > 400 * KEYS);
  assert.ok(waitingBytesMax < printedBytes / 4, `${waitingBytesMax} of ${printedBytes} bytes waited`);
});
