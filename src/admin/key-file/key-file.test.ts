import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { test } from 'node:test';
import { decodeLossless } from '../../base/stdx/index.ts';
import { batchesOf, FILE_FORMATS, type FileEntry, KeyFileWriter, readKeyFile } from './index.ts';

const read = (file: string | Buffer, isBase64 = false) => readKeyFile(Buffer.from(file as Buffer), isBase64);
const EVERY_BYTE = decodeLossless(Uint8Array.from({ length: 256 }, (_, byte) => byte));
const ENTRIES: FileEntry[] = [
  { key: '/app/名字', value: '{"a": "\\n"}\r\n\ufeff\u202e😀' },
  { key: EVERY_BYTE, value: EVERY_BYTE, lease: '694d7a5b3c2e1f01' },
  { key: '/empty', value: '', lease: 'ffffffffffffffff' },
];

function written(format: 'text' | 'base64'): string {
  const writer = new KeyFileWriter(format);
  return (
    writer.page(7, []) + writer.page(7, ENTRIES.slice(0, 1)) + writer.page(7, ENTRIES.slice(1)) + writer.end()
  );
}

test('a file that would not fit into a string is refused with advice', () => {
  assert.throws(() => readKeyFile(new Uint8Array(2 ** 29)), {
    problem: 'too-large',
    message: /^The file is too large/,
  });
});

for (const format of FILE_FORMATS) {
  test(`the ${format} format keeps every byte and lease, in any encoding`, () => {
    const text = written(format);
    const little = Buffer.from(`\ufeff${text}`, 'utf16le');
    const files = [text, `\ufeff${text.replaceAll('\n', '\r\n')}`, little, Buffer.from(little).swap16()];
    for (const file of files)
      assert.deepEqual(read(file), { entries: ENTRIES, omitsLeases: false, isPartial: false });
  });

  test(`a ${format} file that is cut off anywhere is rejected as such`, () => {
    const bytes = Buffer.from(written(format).trimEnd());
    for (let end = 1; end < bytes.length; end++) {
      const part = bytes.subarray(0, end);
      assert.throws(
        () => read(part),
        { problem: isUtf8(part) ? 'cut-off' : 'encoding' },
        `after ${end} bytes`,
      );
    }
  });
}

test('the text format shows text as it is', () => {
  assert.match(written('text'), /^ {2}\{"key": "\/app\/名字", "value": ".*\\ufeff\\u202e😀"\},$/m);
});

test("etcdctl's lease IDs are read exactly, and a file that cannot have any says so", () => {
  const result = (lease: string) =>
    `{"header":{},"kvs":[{"key":"L2E=","value":"MQ==","lease":${lease}}],"more":true}`;
  for (const lease of ['7587869753012436737', '"7587869753012436737"']) {
    const entries = [{ key: '/a', value: '1', lease: 7587869753012436737n.toString(16) }];
    assert.deepEqual(read(result(lease)), { entries, omitsLeases: false, isPartial: true });
  }
  assert.notEqual(read(result('7.587869753012437e+18')).entries[0]!.lease, undefined);
  assert.deepEqual(read('{"kvs":[\n{"key":"L2E=","value":"abcd"}\n]}\n'), {
    entries: [{ key: '/a', value: 'i\udcb7\x1d' }],
    omitsLeases: true,
    isPartial: false,
  });
});

test('a bad file is rejected with its cause and position', () => {
  const entry = '{"key": "/a", "value": "1"}';
  const cases: [string | Buffer, string, number, number][] = [
    [' \n', 'empty', 2, 1],
    [`{"keys": [\n${entry},\n]}`, 'trailing-comma', 2, 28],
    [`{"keys": [\n${entry}\n${entry}]}`, 'syntax', 3, 1],
    [`{"keys": [\n${entry},\n${entry}]}`, 'repeated-key', 3, 1],
    [`{"keys": [${entry}]}\n{"keys": []}`, 'two-results', 2, 1],
    ['{"header": {"revision": 4}}', 'no-keys', 1, 1],
    ['{"/a": "1"}', 'shape', 1, 1],
    ['keys:\n  - key: /a\n', 'other-form', 1, 1],
    ['A=1\nB=2\n', 'other-form', 1, 1],
    ['"key","value"\n"/a","1"\n', 'other-form', 1, 1],
    ['[app]\nlimit = 1\n', 'other-form', 1, 1],
    [`${entry}\n${entry}\n`, 'other-form', 1, 1],
    [Buffer.from('1f8b0800ffff', 'hex'), 'encoding', 1, 1],
    ['{"keys": [] abc', 'syntax', 1, 13],
    ['{"header": {}, "kvs": [{"key": "L2E=", "version": 1}]}', 'keys-only', 1, 24],
    ['{"kvs": [{"key": "/app/timeout", "value": "true"}]}', 'maybe-text', 1, 18],
    ['{"header": {}, "kvs": [{"key": "L2E=", "value": "true"}]}', 'maybe-text', 1, 49],
    ['{"kvs": [{"key": "/a", "value": "1"}]}', 'not-base64', 1, 18],
    ['{"keys": [{"key": "/a"}]}', 'missing-field', 1, 11],
    ['{"keys": [{"key": "/a", "value": 1}]}', 'not-string', 1, 34],
    ['{"keys": [{"key": "/a", "value": "1", "value": "2"}]}', 'repeated-field', 1, 39],
    ['{"keys": [{"key": "/a", "value": "1", "ttl": "9"}]}', 'unknown-field', 1, 46],
    ['{"keys": [{"key": "/a", "value": "1", "lease": "x"}]}', 'lease', 1, 48],
    ['{"keys": [{"key": "", "value": "1"}]}', 'empty-key', 1, 11],
    ['{"keys": [{"key": "C:\\data", "value": "1"}]}', 'string', 1, 19],
    [`{"keys": [${entry}]} // all`, 'syntax', 1, 41],
    [Buffer.from('{"keys": [{"key": "é", "value": "1"}]}', 'latin1'), 'encoding', 1, 1],
    ['['.repeat(100_000), 'too-deep', 1, 66],
  ];
  for (const [file, problem, line, column] of cases)
    assert.throws(() => read(file), { problem, line, column }, problem);
  assert.equal(
    read('{"kvs": [{"key": "L2E=", "value": "true"}]}', true).entries[0]!.value,
    '\udcb6\udcbb\udc9e',
  );
});

test('a batch is limited by its items and by their bytes', () => {
  const lengths = (sizes: number[]) => batchesOf(sizes, 3, (size) => size).map(({ length }) => length);
  assert.deepEqual(lengths([1, 1, 1, 1]), [3, 1]);
  assert.deepEqual(lengths([1, 1_400_000, 600_000, 600_000, 1]), [1, 1, 1, 2]);
});
