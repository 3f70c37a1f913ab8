/** The examples of docs/guides/embed.md and simulate.md: each runs as it stands, in an empty folder. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { freePort, REPOSITORY_ROOT, removeDir, runCommand, tempDir } from '../../support/harness/index.ts';

const FACES: Readonly<Record<string, string>> = {
  quoin: 'server',
  'quoin/client': 'client',
  'quoin/testing': 'testing',
};

const page = ['embed', 'simulate']
  .map((name) => readFileSync(join(REPOSITORY_ROOT, `docs/guides/${name}.md`), 'utf8'))
  .join('');
const examples = [...page.matchAll(/```js\n([\s\S]*?)```/g)].map((match) => match[1]!);

/** The package's own resolution, and ports that are free on this machine. */
async function runnable(example: string): Promise<string> {
  const [clients, peers] = [await freePort(), await freePort()];
  return example
    .replace(/from '(quoin[^']*)'/g, (_, name: string) => {
      const file = join(REPOSITORY_ROOT, 'src/programs/exports', `${FACES[name]}.ts`);
      return `from '${pathToFileURL(file).href}'`;
    })
    .replaceAll('12379', String(clients))
    .replaceAll('12380', String(peers));
}

for (const [i, example] of examples.entries()) {
  test(`example ${i + 1} of ${examples.length}`, async () => {
    const folder = tempDir('embedding');
    try {
      writeFileSync(join(folder, 'example.mjs'), await runnable(example));
      const { code, stdout, stderr } = await runCommand(process.execPath, ['example.mjs'], {
        cwd: folder,
        timeoutMs: 120_000,
      });
      assert.equal(code, 0, stderr);
      if (example.includes('console.log')) assert.equal(stdout, 'hello\n');
    } finally {
      removeDir(folder);
    }
  });
}
