import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeLatin1, MalformedError, Prng } from '../../../base/stdx/index.ts';
import { ResponseReader } from './response-reader.ts';

const HEAD = 'HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: 1f\r\n';
const CHUNKED = `${HEAD}Transfer-Encoding: chunked\r\n\r\n`;

/** Status, a header and body, and how it ended. */
function read(response: string, sizes: () => number = () => response.length): string {
  let text = '';
  const reader = new ResponseReader({
    onHead: (status, header) => {
      text += `${status} ${header('x-etcd-cluster-id') ?? '-'} `;
    },
    onData: (bytes) => {
      text += decodeLatin1(bytes);
    },
  });
  const bytes = Buffer.from(response, 'latin1');
  for (let at = 0; at < bytes.length;) {
    const end = at + sizes();
    reader.push(bytes.subarray(at, end));
    at = end;
  }
  return `${text}|${reader.isOver ? 'over' : reader.endsWithConnection ? 'until the end' : 'more'}`;
}

test('responses with any framing are read, in chunks of any size', () => {
  const prng = new Prng(1);
  const long = 'x'.repeat(70_000);
  for (const [response, expected] of [
    [`${CHUNKED}5\r\nhello\r\n`, '200 1f hello|more'],
    [`${CHUNKED}5\r\nhello\r\n00a\r\n, world, 1\r\n0\r\n\r\n`, '200 1f hello, world, 1|over'],
    [`${CHUNKED}5;a=b;c="d"\r\nhello\r\n1 \r\n!\r\n0\r\nX-Trailer: 1\r\nY: 2\r\n\r\n`, '200 1f hello!|over'],
    [`${CHUNKED}${long.length.toString(16).toUpperCase()}\r\n${long}\r\n`, `200 1f ${long}|more`],
    [`${HEAD}Content-Length: 5\r\n\r\nhello`, '200 1f hello|over'],
    [`${HEAD}Content-Length: 5\r\n\r\nhell`, '200 1f hell|more'],
    [`${HEAD}Content-Length: 5\r\n\r\nhello, nobody`, '200 1f hello|over'],
    [`${HEAD}\r\nuntil it closes`, '200 1f until it closes|until the end'],
    ['HTTP/1.1 204\r\n\r\n', '204 - |over'],
    [
      `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early\r\nLink: x\r\n\r\n${CHUNKED}1\r\na\r\n`,
      '200 1f a|more',
    ],
    [
      'HTTP/1.0 410 Gone\r\nx-etcd-cluster-id:a\r\nX-Etcd-Cluster-ID: \t b \r\nContent-Length: 0\r\n\r\n',
      '410 a,b |over',
    ],
  ] as const) {
    assert.equal(read(response), expected);
    assert.equal(
      read(response, () => 1),
      expected,
    );
    for (let i = 0; i < 20; i++)
      assert.equal(
        read(response, () => prng.between(1, 60)),
        expected,
      );
  }
});

test('invalid and unterminated HTTP/1.1 responses are rejected', () => {
  for (const response of [
    'SSH-2.0-OpenSSH_9.2\r\n\r\n',
    'HTTP/2 200 OK\r\n\r\n',
    'HTTP/1.1 20 OK\r\n\r\n',
    'HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\n',
    'HTTP/1.1 200 OK\nTransfer-Encoding: chunked\r\n\r\n',
    'HTTP/1.1 200 OK\r\nno header\r\n\r\n',
    'HTTP/1.1 200 OK\r\nFolded: a\r\n b\r\n\r\n',
    'HTTP/1.1 200 OK\r\nSpaced : a\r\n\r\n',
    `HTTP/1.1 200 OK\r\nX: ${'x'.repeat(20_000)}`,
    `${HEAD}Transfer-Encoding: gzip, chunked\r\n\r\n`,
    `${HEAD}Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n`,
    `${HEAD}Content-Length: 5\r\nContent-Length: 6\r\n\r\n`,
    `${HEAD}Content-Length: -5\r\n\r\n`,
    `${CHUNKED}\r\n`,
    `${CHUNKED}-5\r\nhello\r\n`,
    `${CHUNKED}0x5\r\nhello\r\n`,
    `${CHUNKED}5\nhello\r\n`,
    `${CHUNKED}5\r\nhello!\r\n`,
    `${CHUNKED}5\r\nhello\n`,
    `${CHUNKED}5\rhello`,
    `${CHUNKED}${'0'.repeat(14)}`,
    `${CHUNKED}5;${'x'.repeat(5000)}`,
    `${CHUNKED}0\r\n${'X: 1\r\n'.repeat(2000)}`,
  ]) {
    assert.throws(() => read(response), MalformedError, response.slice(0, 100));
    assert.throws(() => read(response, () => 1), MalformedError, response.slice(0, 100));
  }
});
