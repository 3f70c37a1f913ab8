/** What an encrypted archive shows without its key, and what its tools leave behind. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { NodeEnvelope } from '../../../src/host/node/backup/envelope.ts';
import { withWorkspace } from '../../../src/host/node/backup/workspace.ts';
import { collect } from '../../../src/member/backup/archive.ts';
import { linkAt } from '../../../src/member/backup/format/link.ts';
import { parseBase, parseSegment, segmentName } from '../../../src/member/backup/format/names.ts';
import { Archive, summarizeAll } from '../../../src/member/backup/index.ts';
import { eventually, tempDir } from '../../support/harness/index.ts';
import { Generator } from './generator.ts';
import { archiveAt, archived, backedUp, tool } from './support.ts';

const [KEY, OTHER_KEY] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];

test('the links in the names of segments and merged segments need the key, and still show branches', () =>
  withWorkspace(async (workspace) => {
    const generator = await Generator.open(workspace, Date.UTC(2026, 0), '1', [KEY]);
    await generator.run(45);
    await generator.close();
    const { id } = generator.timeline;
    const withKeys = (...keys: Buffer[]) =>
      new Archive(generator.store, new NodeEnvelope(keys), () => createHash('sha256'));
    const archive = withKeys(OTHER_KEY, KEY);
    const levels = await Promise.all([0, 1].map((level) => collect(archive.segments(id, 2, level))));
    assert.deepEqual([levels[0]!.length, levels[1]!.length], [45, 1]);
    for (const segment of levels.flat()) {
      const { name, index, link } = segment;
      assert.equal(link, linkAt(await archive.readSegment(segment), index, 'none'));
      assert.ok(!name.includes(link), name);
      // So releases up to 0.6 read the name.
      assert.deepEqual(parseSegment(name), { ...segment, link: '', linkBefore: '' });
      assert.equal(parseSegment(name, withKeys(OTHER_KEY).linkCipher)!.link, '');
      assert.equal(parseSegment(name.replace(/(?<=-[0-9a-f]{62})../, ''), archive.linkCipher)!.link, '');
    }
    const foreign = { ...levels[0]!.at(-1)!, link: 'abcdef01' };
    await archive.writeRecord(segmentName(id, foreign, archive.linkCipher), {});
    const ids = (await summarizeAll(archive)).map((each) => each.id);
    assert.deepEqual([ids.length, ids.includes(`${id}+abcdef01`)], [3, true]);
  }));

test("a base's link is in its manifest, and doctor notes only a plain archive", async (t) => {
  const [folder, keyFile] = [tempDir('archive'), join(tempDir('key'), 'key')];
  writeFileSync(keyFile, KEY.toString('hex'));
  const secret = await backedUp(t, folder, [`--backup-key-file=${keyFile}`]);
  const plain = await backedUp(t, tempDir('archive'));
  const archive = await archiveAt(folder, keyFile);
  await archived(archive, await secret.put('key'));
  const { id, bases } = (await summarizeAll(archive))[0]!;
  const { name, link } = bases[0]!;
  assert.match(link, /^[0-9a-f]{8}$/);
  assert.equal(parseBase(name)!.link, '');
  assert.ok(!readdirSync(folder, { recursive: true }).join().includes(link));
  writeFileSync(join(folder, name), 'damaged');
  assert.equal((await archive.bases(id))[0]!.link, link, 'a manifest is read once');
  assert.equal((await (await archiveAt(folder, keyFile)).bases(id))[0]!.link, '');

  const notes: string[][] = [];
  for (const { member } of [secret, plain]) {
    const { stdout } = await tool('quoinctl', ['doctor', '--json', `--endpoints=${member.endpoint}`]);
    notes.push((JSON.parse(stdout) as { notes: { code: string }[] }).notes.map(({ code }) => code));
  }
  assert.deepEqual(notes, [[], ['backup-not-encrypted']]);
});

/** Keeps lmdb writing, during which `process.exit` can hang. It exits when it has input. */
const BUSY_TOOL = `
  const { withWorkspace } = await import(${JSON.stringify(new URL('../../../src/host/node/backup/workspace.ts', import.meta.url).href)});
  await withWorkspace(async (workspace) => {
    const { backend } = await workspace.newBackend();
    let isOver = false;
    process.stdin.once('data', () => (isOver = true));
    console.log('ready');
    while (!isOver) await backend.commit((tx) => tx.put('key', Buffer.from('k'), Buffer.alloc(9000)));
    await backend.close();
    process.exit(1);
  });`;

test('no signal and no exit leaves a workspace behind', { skip: process.platform !== 'linux' }, async () => {
  const REAL_TIME = 40;
  const ends = [
    [['SIGINT'], 130],
    [['SIGHUP'], 129],
    [['SIGQUIT'], 131],
    [['SIGXCPU'], 152],
    [['SIGSEGV', 'SIGPROF', REAL_TIME], 1],
  ] as const;
  for (const [signals, code] of ends) {
    const TMPDIR = tempDir('workspace');
    const child = spawn(process.execPath, ['--input-type=module', '-e', BUSY_TOOL], {
      env: { ...process.env, TMPDIR },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    try {
      await once(child.stdout, 'data');
      assert.equal(readdirSync(TMPDIR).length, 1);
      for (const signal of signals) process.kill(child.pid!, signal);
      if (code === 1) child.stdin.on('error', () => {}).end('exit');
      await eventually(() => child.exitCode !== null || child.signalCode !== null);
      assert.deepEqual([child.exitCode, readdirSync(TMPDIR)], [code, []], signals.join());
    } finally {
      child.kill('SIGKILL');
    }
  }
});
