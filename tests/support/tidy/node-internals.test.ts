/** docs/contributing/node-releases.md must list every file that relies on what Node.js does not promise. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY_ROOT as root } from '../harness/repository.ts';

const SIGNS = [
  /\b_(?:handle|parent|readableState|writableState|httpMessage)\b|\)\._[a-z]\w+/,
  /\.(?:push|emit) = \(|\.chunkedEncoding = /,
  /process\.(?:binding|execve)|\bexecve\b|process\.versions\.v8|parseInt\(process\.versions\.node/,
  /setFlagsFromString\(|Module\.(?:wrap|_)|prepareStackTrace|import(?! type)[^;]*'node:inspector'/,
  /(?<!function )\b(?:bind|load)Libc\((?!\)\))/,
];

const page = readFileSync(join(root, 'docs/contributing/node-releases.md'), 'utf8');
const rows = [...page.matchAll(/^\| `(\S+\.ts)` \|.*\| `(\S+)` \|$/gm)].map(([, file, tested]) => ({
  file: `host/${file}`,
  tested: tested!,
}));

test("the page on Node.js's releases lists exactly the files that use its internals", () => {
  const users = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => /(?<!\.(?:test|fuzz|conformance))\.ts$/.test(path))
    .filter((path) => {
      const text = readFileSync(join(root, 'src', path), 'utf8');
      return SIGNS.some((sign) => sign.test(text));
    });
  assert.deepEqual(rows.map(({ file }) => file).sort(), users.sort());
});

test('the tests that it names exist', () => {
  const isMissing = ({ file, tested }: (typeof rows)[number]): boolean =>
    ![join('src', dirname(file)), 'src/host/node', 'tests/features'].some((folder) =>
      existsSync(join(root, folder, tested)),
    );
  assert.deepEqual(rows.filter(isMissing), []);
});
