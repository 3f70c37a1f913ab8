import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock, test } from 'node:test';
import { kubernetesObject } from '../../../tests/features/console/sample-data.ts';
import { REPOSITORY_ROOT } from '../../../tests/support/harness/repository.ts';
import { compare, piecesOf } from './compare.ts';
import { parseExactly } from './exact-json.ts';
import { foldManagedFields, indentedJson, kindOf } from './formats.ts';
import { decodeKubernetes } from './kubernetes.ts';
import { layoutOf, merge } from './layout.ts';
import { toYaml } from './yaml-text.ts';

const FIELDS = readFileSync(join(REPOSITORY_ROOT, 'web/console/values/kubernetes-fields.txt'), 'utf8');

// A comparison that runs out of time gives a coarser result, so the clock stands still.
mock.timers.enable({ apis: ['Date'] });

test('indenting JSON changes nothing but its white space', () => {
  const json = '{"a":12345678901234567890, "a":[1.0,{ },"x\\", {y}"]}';
  assert.equal(
    indentedJson(json),
    '{\n  "a": 12345678901234567890,\n  "a": [\n    1.0,\n    {},\n    "x\\", {y}"\n  ]\n}',
  );
  assert.deepEqual([kindOf('k', json), kindOf('k', '{'), kindOf('k', 'a\udcff')], ['json', 'text', 'binary']);
});

test('an unknown Kubernetes kind has its metadata by name and the rest by number', () => {
  const object = decodeKubernetes(kubernetesObject('w', 'example.com/v1', 'Widget'), FIELDS);
  assert.deepEqual(object['metadata'], {
    ...{ name: 'w', namespace: 'shop', creationTimestamp: '2026-09-21T14:13:20Z' },
    labels: new Map([['app', 'web']]),
  });
  assert.deepEqual([object['kind'], object['field 3']], ['Widget', { 'field 1': 'Running' }]);
  assert.throws(() => decodeKubernetes(kubernetesObject('w').subarray(0, 40), FIELDS), {
    name: 'MalformedError',
  });
});

/** The rows as text, with changes in brackets and what is left out as a number in angle brackets. */
async function difference(
  before: string | undefined,
  after: string | undefined,
  key = 'k',
): Promise<string[]> {
  const { rows, hidden } = await compare(key, before, after);
  const lines = rows.map((row) => {
    if (row.kind === 'gap') return `(${row.lines})`;
    const pieces = piecesOf(row, false).map((piece) => {
      if (typeof piece === 'number') return `<${piece}>`;
      return piece.isChanged && piece.text !== '' ? `[${piece.text}]` : piece.text;
    });
    return { added: '+', removed: '-', same: ' ' }[row.kind] + pieces.join('');
  });
  return hidden === undefined ? lines : [...lines, hidden];
}

test('a difference shows every change of a long line, and little else', async () => {
  const list = Array.from({ length: 50_000 }, (_, i) => `10.${i}`).join(',');
  const [removed, added] = await difference(list, `${list.replace(',10.25000,', ',10.evil,')},0.0.0.0/0`);
  assert.match(removed!, /<\d+>.*,10\.\[25000\],.*<\d+>/);
  assert.match(added!, /,10\.\[evil\],.*<\d+>.*\[,0\.0\.0\.0\/0\]$/);
  assert.ok(added!.length < 400);
  assert.deepEqual(await difference('a😀b', 'a😁b'), ['-a[😀]b', '+a[😁]b']);
  assert.deepEqual(await difference('\0\udcff', '\0\udcfe'), ['-\\x00[\\xff]', '+\\x00[\\xfe]']);
});

test('a difference in white space, line endings or layout is visible', async () => {
  assert.deepEqual(await difference('a', 'a \n'), ['-a', '+a[·↵]']);
  assert.deepEqual(await difference('a;\r\nb', 'a;\nb'), ['-a;[\\x0d]', '+a;', ' b']);
  assert.deepEqual(await difference('; ;', ';\u00a0;'), ['-;[·];', '+;[\\xc2\\xa0];']);
  assert.deepEqual(await difference('{"a":[]}', '{"a": []}'), ['-{"a":[]}', '+{"a":[·][]}']);
  assert.equal((await difference('{"a":1}', '{"a": 2}')).at(-1), 'layout');
});

test('changes that would look the same are shown as bytes', async () => {
  assert.deepEqual(await difference('caf\u00e9', 'cafe\u0301'), ['-[caf\\xc3\\xa9]', '+[cafe\\xcc\\x81]']);
  assert.deepEqual(await difference(';\ufe0f', ';'), ['-;[\\xef\\xb8\\x8f]', '+;']);
  assert.deepEqual(await difference(';\\x0d;', ';\r;'), ['-;[\\x5cx0d];', '+;[\\x0d];']);
});

test('managedFields are folded, unless only they differ', async () => {
  const object = (time: number, image: string): string =>
    JSON.stringify({ apiVersion: 'v1', kind: 'X', metadata: { managedFields: [{ time }] }, image });
  const both = await difference(object(1, 'a'), object(2, 'b'), '/registry/x');
  assert.deepEqual([both.join().includes('time'), both.at(-1)], [false, 'managed-fields']);
  assert.match((await difference(object(1, 'a'), object(2, 'a'), '/registry/x')).join(), /"time": \[2\]/);
  assert.match(
    foldManagedFields(toYaml(parseExactly(object(1, 'a')))).text,
    /metadata:\n {2}managedFields: \[…\]\nimage: a/,
  );
});

test('an edit changes no byte outside the lines that it touches', () => {
  const edit = (value: string, at: number, removed: number, ...added: string[]): string => {
    const { lines, write } = layoutOf(value, true);
    assert.equal(write(lines), value);
    return write(lines.toSpliced(at, removed, ...added));
  };
  assert.equal(edit('a\r\nb\r\n', 1, 1, 'b0', 'c'), 'a\r\nb0\r\nc\r\n');
  assert.equal(edit('a\nb\r\nc\rd\ne', 1, 1, 'B', 'x'), 'a\nB\r\nx\r\nc\rd\ne');
  assert.equal(edit('a\rb', 2, 0, 'c'), 'a\rb\rc');
  assert.equal(edit('\ufeffa\n', 0, 0, 'z'), '\ufeffz\na\n');
  const json = '{ "a" : 1.0, "s": "x,  \\u00e9",\t"e": { }, "n": [1e400,2] }\n';
  assert.equal(edit(json, 1, 1, '  "a": 2,'), json.replace('1.0', '2'));
  assert.equal(edit('{"a":1 , "b":2}', 1, 1, '  "a": 3,'), '{"a":3 , "b":2}');
  assert.equal(edit('{"a":[ ]\t,"b":2}', 1, 1, '  "c": [],'), '{"c":[ ]\t,"b":2}');
  assert.equal(edit('{"a":1}', 1, 1, '  "a": 1,', '  "b": "c: d"'), '{"a":1,"b":"c: d"}');
});

test('changes on different lines are merged, and others are not', () => {
  assert.equal(merge('a\r\nb\r\nc', 'A\r\nb\r\nc', 'a\r\nB\r\nc\r\nd'), 'A\r\nB\r\nc\r\nd');
  assert.equal(merge('{"a":1,"b":2}', '{"a":3,"b":2}', '{"a":1,"b":4}'), '{"a":3,"b":4}');
  assert.equal(merge('a\nb', 'A\nb', 'A\nB'), undefined);
  assert.equal(merge('a\nb', 'a\nx\nb', 'a\ny\nb'), undefined);
  assert.equal(merge('a\nb', 'x\nb', 'y\nb'), undefined);
});

test('the YAML view keeps numbers, repeated names, and the quotes that kubectl needs', () => {
  const json =
    '{"a":0.1234567890123456789,"a":[1e400,-0,1.0],"no":"off","t":"1:30","o":"0o7","n":null,"e":{}}';
  assert.equal(
    toYaml(parseExactly(json)),
    'a: 0.1234567890123456789\na:\n- 1e400\n- -0\n- 1.0\n"no": "off"\nt: "1:30"\no: "0o7"\n"n": null\ne: {}\n',
  );
});
