/**
 * The least that a durable server of this design does: it writes the bytes of each put and transaction to a file, all that came
 * meanwhile with one synced write, and then answers, always the same. It has no raft, no checksum, no store and no database, and reads
 * no request. What it reaches beside etcd, Quoin cannot pass. It takes a member's place in the benches: `--quoin bench/floor`.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ByteWriter } from '../src/base/stdx/index.js';
import { PUT_PATH, RANGE_PATH, STATUS, TXN_PATH } from '../src/clients/bench/index.js';
import { NodeDisk } from '../src/host/node/fs/disk.js';
import type { MethodHandler, ServerCall, StreamCall } from '../src/rpc/transport/index.js';
import { Event, StatusResponse, TxnResponse, WatchResponse } from '../src/rpc/wire/index.js';
import { answering, HEADER, KEY_VALUE, PUT_RESPONSE, RANGE_RESPONSE, serveBare } from './bare-server.js';

/** Written before it is used, as a segment of the log is, and then round and round. */
const FILE_BYTES = 64 * 1024 * 1024;
const ZEROS = new Uint8Array(256 * 1024);

const { values: flags } = parseArgs({
  options: { 'data-dir': { type: 'string' }, 'listen-client-urls': { type: 'string' } },
  strict: false,
});
const folder = String(flags['data-dir']);
mkdirSync(folder, { recursive: true });
const file = await new NodeDisk().create(join(folder, 'log'), 'durable');
for (let at = 0; at < FILE_BYTES; at += ZEROS.length) {
  await new Promise((resolve) => file.write(ZEROS, at, resolve));
}

class Batch {
  readonly bytes = new ByteWriter();
  calls: ServerCall[] = [];
  answers: Uint8Array[] = [];
}

let gathering = new Batch();
let writing = new Batch();
let isBusy = false;
let offset = 0;
/** Watches that have not had their one event. */
let watching: StreamCall[] = [];

function write(): void {
  isBusy = gathering.calls.length > 0;
  if (!isBusy) return;
  [gathering, writing] = [writing, gathering];
  const { bytes, calls, answers } = writing;
  if (offset + bytes.len > FILE_BYTES) offset = 0;
  file.write(bytes.view(), offset, (error) => {
    if (error !== undefined) throw error;
    offset += bytes.len;
    for (const [i, call] of calls.entries()) call.reply(answers[i]!, 0, answers[i]!.length);
    for (const watch of watching) watch.send(EVENT, 0, EVENT.length);
    watching = [];
    bytes.reset();
    writing.calls = [];
    writing.answers = [];
    setImmediate(write);
  });
}

function logging(response: Uint8Array): MethodHandler {
  return {
    kind: 'unary',
    handle(call, buf, start, end) {
      gathering.bytes.raw(buf, start, end);
      gathering.calls.push(call);
      gathering.answers.push(response);
      if (!isBusy) setImmediate(write);
      isBusy = true;
    },
  };
}

const watchResponse = (fields: Partial<WatchResponse>): Uint8Array =>
  WatchResponse.toBytes(WatchResponse.create({ header: HEADER, ...fields }));
/** The key of a WatchRequest's first field. */
const CREATE_REQUEST = 0x0a;
const CREATED = watchResponse({ created: true });
const PROGRESS = watchResponse({ watchId: -1 });
const EVENT = watchResponse({ events: [Event.create({ kv: KEY_VALUE })] });

function watch(call: StreamCall): void {
  call.onMessage = (buf, start) => {
    const isNew = buf[start] === CREATE_REQUEST;
    if (isNew) watching.push(call);
    const response = isNew ? CREATED : PROGRESS;
    call.send(response, 0, response.length);
  };
}

const status = StatusResponse.create({ header: HEADER, leader: HEADER.memberId, version: 'floor' });
await serveBare(
  Number(new URL(String(flags['listen-client-urls'])).port),
  new Map<string, MethodHandler>([
    [RANGE_PATH, answering(RANGE_RESPONSE)],
    [PUT_PATH, logging(PUT_RESPONSE)],
    [TXN_PATH, logging(TxnResponse.toBytes(TxnResponse.create({ header: HEADER, succeeded: true })))],
    [STATUS.path, answering(StatusResponse.toBytes(status))],
    ['/etcdserverpb.Watch/Watch', { kind: 'stream', handle: watch }],
  ]),
);
