/** Replays messages between real etcd members, recorded at their peer ports. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ByteReader, concatBytes, PieceWriter } from '../../../base/stdx/index.ts';
import type { AppendMessage, Message } from '../../../raft/index.ts';
import { AppendStreamReader, AppendStreamWriter } from './append-stream.ts';
import { MessageStreamReader } from './message-stream.ts';
import { readMessage } from './read-message.ts';
import { writeMessage } from './write-message.ts';

/** Holds a folder for each version, with `N.c2s` and `N.s2c` for each connection: what was sent, and what came back. */
const RECORDED = process.env['QUOIN_ETCD_PEER'] ?? '';
const SKIPPED = existsSync(RECORDED) ? false : 'QUOIN_ETCD_PEER names no folder with recorded traffic';

function decode(bytes: Uint8Array): Message | undefined {
  return readMessage(new ByteReader(bytes));
}

interface HttpMessage {
  readonly start: string;
  readonly body: Uint8Array;
}

/** Parses the messages of one direction of a connection. The last one may be truncated. */
function httpMessages(bytes: Buffer): HttpMessage[] {
  const messages: HttpMessage[] = [];
  for (let at = 0; ;) {
    const end = bytes.indexOf('\r\n\r\n', at);
    if (end < 0) return messages;
    const head = bytes.toString('latin1', at, end);
    at = end + 4;
    const length = Number(/\r\ncontent-length: (\d+)/i.exec(head)?.[1] ?? 0);
    const chunks: Uint8Array[] = [];
    if (/\r\ntransfer-encoding: chunked/i.test(head)) at = readChunks(bytes, at, chunks);
    else chunks.push(bytes.subarray(at, (at += length)));
    messages.push({ start: head.slice(0, head.indexOf('\r\n')), body: concatBytes(chunks) });
  }
}

function readChunks(bytes: Buffer, from: number, chunks: Uint8Array[]): number {
  for (let at = from; ;) {
    const end = bytes.indexOf('\r\n', at);
    if (end < 0) return bytes.length;
    const length = Number.parseInt(bytes.toString('latin1', at, end), 16);
    if (length === 0) return end + 4;
    chunks.push(bytes.subarray(end + 2, end + 2 + length));
    at = end + 4 + length;
  }
}

interface Exchange {
  readonly request: HttpMessage;
  readonly answer: HttpMessage | undefined;
}

function* exchanges(folder: string): Generator<Exchange> {
  for (const name of readdirSync(folder)) {
    if (!name.endsWith('.c2s')) continue;
    const requests = httpMessages(readFileSync(join(folder, name)));
    const responses = httpMessages(readFileSync(join(folder, name.replace('c2s', 's2c'))));
    for (let i = 0; i < requests.length; i++) yield { request: requests[i]!, answer: responses[i] };
  }
}

function bytesOf(write: (pieces: PieceWriter) => void): Uint8Array {
  const pieces = new PieceWriter();
  write(pieces);
  return concatBytes(pieces.take());
}

function readAppends(bytes: Uint8Array): Message[] {
  const messages: Message[] = [];
  new AppendStreamReader(1n, 2n, (message) => messages.push(message)).push(bytes);
  return messages;
}

function readMessages(bytes: Uint8Array): Message[] {
  const messages: Message[] = [];
  new MessageStreamReader((message) => messages.push(message)).push(bytes);
  return messages;
}

const versions = SKIPPED === false ? readdirSync(RECORDED).filter((name) => /^[\d.]+$/.test(name)) : [''];
for (const version of versions) {
  test(`recorded messages of etcd ${version} are decoded, and re-encode to the same content`, {
    skip: SKIPPED,
  }, () => {
    const counts = { appends: 0, messages: 0, posts: 0 };
    for (const { request, answer } of exchanges(join(RECORDED, version))) {
      const stream = /^GET \/raft\/stream\/(msgapp|message)\//.exec(request.start)?.[1];
      if (stream === 'msgapp' && answer?.start.includes(' 200 ') === true) {
        const appends = readAppends(answer.body);
        const writer = new AppendStreamWriter();
        const again = bytesOf((pieces) => {
          for (const append of appends) writer.write(pieces, append as AppendMessage);
        });
        assert.deepEqual(readAppends(again), appends);
        counts.appends += appends.length;
      } else if (stream === 'message' && answer?.start.includes(' 200 ') === true) {
        const messages = readMessages(answer.body);
        const again = bytesOf((pieces) => {
          for (const message of messages) writeMessage(pieces, message, true);
        });
        assert.deepEqual(readMessages(again), messages);
        counts.messages += messages.length;
      } else if (request.start.startsWith('POST /raft ')) {
        const message = decode(request.body)!;
        assert.deepEqual(decode(bytesOf((pieces) => writeMessage(pieces, message, false))), message);
        counts.posts++;
      }
    }
    assert.ok(counts.appends > 0 && counts.messages > 0, JSON.stringify(counts));
  });
}
