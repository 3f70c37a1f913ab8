import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseToolFlags, type ToolFlag } from './pflag.ts';
import { similarNames } from './suggestions.ts';

const FLAGS: readonly ToolFlag[] = [
  { name: 'interactive', kind: 'bool', short: 'i', default: false, usage: '' },
  { name: 'write-out', kind: 'string', short: 'w', default: '', usage: '' },
  { name: 'endpoints', kind: 'strings', short: '', default: [], usage: '' },
];

const parse = (...argv: string[]): unknown[] => [...parseToolFlags(FLAGS, argv).values.values()];

test('short flags combine', () => {
  for (const argv of [['-iw', 'json'], ['-iwjson'], ['-iw=json']])
    assert.deepEqual(parse(...argv), [true, 'json', []]);
  assert.deepEqual(parse('-i=false'), [false, '', []]);
  assert.throws(() => parse('-ix'), { message: "unknown shorthand flag: 'x' in -x" });
  assert.ok(parseToolFlags(FLAGS, ['-ih']).help && !parseToolFlags(FLAGS, ['--help=false']).help);
});

test('a list is a line of CSV', () => {
  assert.deepEqual(parse('--endpoints="a:1","b,""c",d,')[2], ['a:1', 'b,"c', 'd', '']);
  assert.deepEqual(parse('--endpoints=a,b\r\n')[2], ['a', 'b']);
  assert.throws(() => parse('--endpoints="a'), /invalid argument .* for "--endpoints" flag/);
});

test('a mistyped flag gives a suggestion', () => {
  for (const word of ['--endpoint=a', '--endpionts', '-endpoints', '--ENDPOINTS']) {
    assert.throws(() => parse(word), /\(did you mean --endpoints\?\)$/, word);
  }
  assert.throws(() => parse('--colour'), { message: 'unknown flag: --colour' });
});

test('only the closest names are suggested', () => {
  const names = ['get', 'put', 'del', 'defrag', 'watch'];
  const meant = ['gte', 'wacth', 'de', 'frob', ''].map((word) => similarNames(word, names));
  assert.deepEqual(meant, [['get'], ['watch'], ['del', 'defrag'], [], []]);
});
