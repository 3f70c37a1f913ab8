import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { JsonLog, type LogOptions } from './json-log.ts';

const dir = mkdtempSync(join(tmpdir(), 'quoin-log-'));
after(() => rmSync(dir, { recursive: true }));

/** The lines that `write` leaves in a file of its own. */
async function linesOf(
  name: string,
  options: Partial<LogOptions>,
  write: (log: JsonLog) => void,
): Promise<string[]> {
  const path = join(dir, name);
  const log = new JsonLog({ level: 'info', format: 'json', outputs: [path], ...options });
  write(log);
  await log.close();
  return readFileSync(path, 'utf8').split('\n').slice(0, -1);
}

test("a line is etcd's: level, time, message, then the fields in order", async () => {
  const lines = await linesOf('json', {}, (log) => {
    log.log('info', 'a "quoted" message', {
      'member-id': 0xf00dn,
      count: 3,
      urls: ['x'],
      error: new Error('no'),
    });
    log.log('warn', 'bare');
  });
  assert.match(
    lines[0]!,
    /^\{"level":"info","ts":"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z","caller":"node\/json-log\.test\.[jt]s:\d+","msg":"a \\"quoted\\" message","member-id":"f00d","count":3,"urls":\["x"\],"error":"no"\}$/,
  );
  assert.deepEqual(Object.keys(JSON.parse(lines[1]!)), ['level', 'ts', 'caller', 'msg']);
});

test('each message has the caller that logged it', async () => {
  const lines = (
    await linesOf('callers', {}, (log) => {
      for (let i = 0; i < 2; i++) log.log('info', 'first');
      log.log('info', 'second');
      log.log('info', 'a part of its own', {}, 'raft');
    })
  ).map((line) => JSON.parse(line));
  const callers = lines.map(({ caller }) => caller);
  for (const caller of callers) assert.match(caller, /^node\/json-log\.test\.[jt]s:\d+$/);
  assert.equal(callers[0], callers[1]);
  assert.equal(new Set(callers).size, 3);
  assert.deepEqual(Object.keys(lines[3]), ['level', 'ts', 'logger', 'caller', 'msg']);
});

test('a message that comes by the thousand is written a hundred times, then one in a hundred', async () => {
  const lines = await linesOf('flood', {}, (log) => {
    for (let i = 0; i < 5000; i++) log.log('warn', 'again');
    log.log('info', 'another');
  });
  // The loop may go over the end of a second or two.
  assert.ok(lines.length >= 149 && lines.length <= 600, `${lines.length} lines`);
  assert.equal(JSON.parse(lines.at(-1)!).msg, 'another');
});

test('messages below the level are dropped', async () => {
  const lines = await linesOf('level', { level: 'warn' }, (log) => {
    for (const level of ['debug', 'info', 'warn', 'error', 'fatal'] as const) log.log(level, level);
  });
  assert.deepEqual(
    lines.map((line) => JSON.parse(line).msg),
    ['warn', 'error', 'fatal'],
  );
});

test('the console format is for people', async () => {
  const [line] = await linesOf('console', { format: 'console' }, (log) =>
    log.log('error', 'broken', { code: 5 }),
  );
  assert.match(line!, /^\S+Z\terror\tnode\/json-log\.test\.[jt]s:\d+\tbroken\t\{"code":5\}$/);
});

test('every output gets every line; files are appended to', async () => {
  const paths = [join(dir, 'one'), join(dir, 'two')];
  for (let i = 0; i < 2; i++) {
    const log = new JsonLog({ level: 'info', format: 'json', outputs: paths });
    log.log('info', `line ${i}`);
    await log.close();
  }
  for (const path of paths) {
    assert.equal(readFileSync(path, 'utf8').split('\n').length, 3);
  }
});

test('a log that cannot be written stops nothing', async () => {
  const log = new JsonLog({ level: 'info', format: 'json', outputs: [join(dir, 'closed')] });
  await log.close();
  await log.close();
  log.log('info', 'nowhere');
  if (!existsSync('/dev/full')) return;
  const full = new JsonLog({ level: 'info', format: 'json', outputs: ['/dev/full'] });
  full.log('info', 'no room');
  await full.close();
});
