/** Small file systems for tests, in a mount namespace that takes them with it. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, rmSync, statSync, truncateSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { skipWithoutServer, tempDir } from '../../support/harness/index.ts';
import { skipWithoutNamespaces } from './namespaces.ts';

/** A disk of its own, with a file that takes the room. */
export class SmallDisk {
  readonly #path = tempDir('disk');
  readonly dataDir = join(this.#path, 'data');
  readonly #filler = join(this.#path, 'filler');

  constructor(mebibytes = 200) {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', this.#path]);
    mkdirSync(this.dataDir, { mode: 0o700 });
    // Before the folder is removed, which is at the end, too.
    process.prependListener('exit', () => execFileSync('umount', ['-l', this.#path]));
  }

  /** Leaves so many bytes. */
  fill(freeBytes: number): void {
    const fd = openSync(this.#filler, 'a');
    const block = new Uint8Array(4096);
    try {
      for (;;) writeSync(fd, block);
    } catch (error) {
      assert.equal((error as NodeJS.ErrnoException).code, 'ENOSPC');
    } finally {
      closeSync(fd);
    }
    truncateSync(this.#filler, statSync(this.#filler).size - freeBytes);
  }

  makeRoom(): void {
    rmSync(this.#filler);
  }
}

/** Runs the test file at `url` again in a mount namespace, where `declare` declares its tests. */
export function withOwnMounts(url: string, title: string, declare: () => void): void {
  if (process.env['QUOIN_OWN_MOUNTS'] === '1') return declare();
  const skip = skipWithoutServer('quoin') || skipWithoutNamespaces('--mount');
  test(title, { skip }, () => {
    const env: NodeJS.ProcessEnv = { ...process.env, QUOIN_OWN_MOUNTS: '1' };
    // Otherwise the inner tests would report to the runner, and their process would succeed whatever happened.
    delete env['NODE_TEST_CONTEXT'];
    const run = spawnSync('unshare', ['--mount', process.execPath, fileURLToPath(url)], {
      env,
      encoding: 'utf8',
    });
    assert.equal(run.status, 0, run.stdout + run.stderr);
  });
}
