/** docs/reference/errors.md has every error that a client can get. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Reason } from '../../../src/rpc/wire/index.ts';
import { REPOSITORY_ROOT } from '../harness/repository.ts';

const read = (path: string): string => readFileSync(join(REPOSITORY_ROOT, path), 'utf8');
const page = read('docs/reference/errors.md');

/** The code that responds to clients. */
const FOLDERS = [
  'src/member/api',
  'src/member/server',
  'src/store/state-machine',
  'src/rpc/wire',
  'src/host/embed',
  'src/clients/proxy',
];

test("each of etcd's named errors is listed with its code and its name in the client", () => {
  const entries = page.split(/^(?=### |\| )/m);
  const missing = Object.entries(Reason).filter(([name, { code, message }]) => {
    const entry = entries.find((text) => text.includes(`\`${message}\``) && text.includes(`\`${name}\``));
    return entry === undefined || !new RegExp(`(Code|\\|) ${code}\\b`).test(entry);
  });
  assert.deepEqual(missing, []);
});

test('so is every other text that the server sends under one of the usual prefixes, or as a refusal', () => {
  const sources = FOLDERS.flatMap((folder) =>
    readdirSync(join(REPOSITORY_ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'))
      .map((name) => read(join(folder, name))),
  );
  // A text ends where its variable part begins.
  const patterns = [
    /['`]((?:etcdserver|mvcc|election|mutex): \w[^'`$]*)/g,
    /: Refusal = \{\s*code: [\w.]+,\s*message:\s*'([^']+)'/g,
  ];
  const texts = sources.flatMap((source) =>
    patterns.flatMap((pattern) => Array.from(source.matchAll(pattern), ([, text]) => text!.trim())),
  );
  assert.ok(texts.length > 70);
  assert.deepEqual(
    texts.filter((text) => !page.includes(`\`${text}\``)),
    [],
  );
});

test('so is every reason that only the Node.js client has', () => {
  const names = Array.from(
    read('src/clients/client/reasons.ts').matchAll(/^ {2}(?:\| ')?([A-Z_]+)[:']/gm),
    ([, name]) => name!,
  );
  assert.ok(names.length > 10);
  assert.deepEqual(
    names.filter((name) => !page.includes(`\`${name}\``)),
    [],
  );
});
