import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeLossless } from '../../base/stdx/index.ts';
import { proposedPrefixes, slashProblemOf } from './prefixes.ts';
import { readKeyFile } from './read.ts';
import { FILE_FORMATS, KeyFileWriter } from './write.ts';

const entriesOf = (...keys: string[]) => keys.map((key) => ({ key, value: 'value' }));

test('an import proposes to replace the prefix that was exported, whichever keys it had', () => {
  for (const format of FILE_FORMATS) {
    for (const [prefix, from] of [
      ['/eu/svc/', '/eu/svc/'],
      ['/edited/', '/eu/'],
      [undefined, '/eu/'],
    ]) {
      const writer = new KeyFileWriter(format, prefix);
      const text = writer.page(1, entriesOf('/eu/svc/prod/db', '/eu/svc/prod/web')) + writer.end();
      const file = readKeyFile(encodeLossless(text));
      assert.deepEqual(proposedPrefixes(file.entries, file.prefix, '/bak/'), { from, to: '/bak/' });
    }
  }
});

test('without that prefix, it replaces only the first folder that differs from the target', () => {
  for (const [key, target, from, to] of [
    ['/svc/prod/db', '/bak/2027/', '/svc/', '/bak/2027/'],
    ['/svc/prod/db/host', '/svc/test/', '/svc/prod/', '/svc/test/'],
    ['svc/prod/db', 'bak/', 'svc/', 'bak/'],
    ['/db', 'bak/', '/', 'bak/'],
    ['/svc/prod/db', '/svc/', '/svc/prod/', '/svc/prod/'],
    ['/svc/db', '', '/svc/', '/svc/'],
  ] as const)
    assert.deepEqual(
      proposedPrefixes(entriesOf(key), undefined, target),
      { from, to },
      `${key} at ${target}`,
    );
});

test('a new prefix that loses or doubles a slash is noticed', () => {
  for (const [key, from, to, problem] of [
    ['/svc/db', '/svc/', '/bak', 'missing'],
    ['db', '', '/bak', 'missing'],
    ['/svc/db', '/svc', '/bak/', 'doubled'],
    ['/svc/db', '', '/bak/', 'doubled'],
    ['/svc/db', '/svc/', '/bak/', undefined],
    ['/svc/db', '/svc', '/bak', undefined],
    ['/svc/db', '/svc/', '', undefined],
    ['svc:db', 'svc:', 'bak:', undefined],
  ] as const)
    assert.equal(slashProblemOf(key, from, to), problem, `${from} to ${to}`);
});
