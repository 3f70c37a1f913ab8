import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import { createHttpServer } from '../http/http-server.ts';
import { ClientInput } from './client-input.ts';
import { HeldMemory } from './held-memory.ts';
import { InputTurns, TURN_MS } from './input-turns.ts';

const KB = 1000;

function relieve(memory: HeldMemory): void {
  for (const holder of memory.excess()) holder.evict();
}

function memoryOf(hasRoom = (): boolean => true, queueBytes = 80 * KB): HeldMemory {
  const plan = { ...UNLIMITED_PLAN, queueBytes, dataBytes: 200 * KB };
  const memory: HeldMemory = new HeldMemory({ plan: () => plan, hasRoom, onShort: () => relieve(memory) });
  return memory;
}

function connectionOf(memory: HeldMemory, turns = new InputTurns(() => 0)) {
  const handle = {
    isReading: true,
    readStart: () => void (handle.isReading = true),
    readStop: () => void (handle.isReading = false),
  };
  const stream = new Duplex({ allowHalfOpen: false, read() {}, write: (_bytes, _encoding, done) => done() });
  const socket = Object.assign(stream, { _handle: handle }) as unknown as Socket;
  return { socket, handle, input: new ClientInput(socket, memory, turns) };
}

test('the connections that hold most are closed, and only when all do not fit', () => {
  let hasRoom = true;
  const memory = memoryOf(() => hasRoom);
  const hold = (bytes: number): Socket => {
    const { socket, input } = connectionOf(memory);
    input.measure = () => bytes;
    input.note();
    return socket;
  };
  const sockets = [hold(30 * KB), hold(100 * KB), hold(50 * KB)];
  const closed = (): boolean[] => sockets.map(({ destroyed }) => destroyed);
  assert.deepEqual(closed(), [false, false, false]);
  assert.ok(memory.borrowedBytes > 90 * KB);
  sockets.push(hold(20 * KB));
  assert.deepEqual(closed(), [false, true, false, false]);
  // Their own room stays when the data needs the rest.
  hasRoom = false;
  relieve(memory);
  assert.deepEqual([closed(), memory.borrowedBytes], [[false, true, true, false], 0]);
});

test('without a limit, no connection is closed', () => {
  const memory = memoryOf(() => true, Number.POSITIVE_INFINITY);
  const { socket, input } = connectionOf(memory);
  Object.assign(input, { measure: () => 100 * KB }).note();
  relieve(memory);
  assert.equal(socket.destroyed, false);
});

test('connections without a login are closed first, apart from a few small ones', () => {
  const memory = memoryOf(() => false);
  const hold = (bytes: number, hasLogin = false): Socket => {
    const { socket, input } = connectionOf(memory);
    Object.assign(input, { measure: () => bytes, hasLogin: () => hasLogin }).note();
    return socket;
  };
  const user = hold(32 * KB, true);
  const flood = Array.from({ length: 20 }, () => hold(15 * KB));
  assert.deepEqual([user.destroyed, flood.filter(({ destroyed }) => destroyed).length > 10], [false, true]);
  for (const socket of flood) socket.destroy();
  const [probe, greedy] = [hold(6 * KB), hold(90 * KB, true)];
  assert.deepEqual([probe.destroyed, greedy.destroyed], [false, true]);
});

test('a connection is read on while its burst borrows memory', () => {
  const { handle, input, socket } = connectionOf(memoryOf(() => true, 2000 * KB));
  Object.assign(input, { measure: () => 2090 * KB }).note();
  assert.deepEqual([handle.isReading, socket.destroyed], [true, false]);
});

test('requests that were pipelined before the end of the input are answered', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { socket } = connectionOf(memoryOf(() => true, Number.POSITIVE_INFINITY));
  let answered = 0;
  createHttpServer((_request, respond) => {
    answered++;
    respond({ status: 200, headers: {}, body: '' });
  }).emit('connection', socket);
  socket.push(Buffer.from('GET / HTTP/1.1\r\nHost: h\r\n\r\n'.repeat(40)));
  socket.push(null);
  while (!socket.writableEnded && !socket.destroyed) await nextTurn();
  assert.equal(answered, 40);
});

test('large chunks take turns in order, small ones pass, and an end follows its data', async () => {
  let now = 0;
  const turns = new InputTurns(() => now);
  const seen: string[] = [];
  const [a, b, c] = [...'abc'].map((name) => {
    const connection = connectionOf(memoryOf(), turns);
    connection.input.push = (chunk) => {
      now += TURN_MS;
      return seen.push(`${name} ${chunk?.length ?? 'end'}`) > 0;
    };
    return connection;
  });
  for (const { socket } of [a!, b!, a!]) socket.push(Buffer.alloc(5000));
  b!.socket.push(Buffer.alloc(1));
  c!.socket.push(Buffer.alloc(100));
  assert.deepEqual(seen.splice(0), ['a 5000', 'c 100']);
  assert.deepEqual(
    [a, b, c].map((each) => each!.handle.isReading),
    [false, false, true],
  );
  while (seen.length === 0) await nextTurn();
  assert.deepEqual([seen.splice(0), b!.handle.isReading], [['b 5000', 'b 1'], true]);
  a!.socket.push(null);
  assert.deepEqual(seen, ['a 5000', 'a end']);
});

test('an HTTP/1.1 connection counts its unfinished head and its open requests, and is not read behind many', async () => {
  const { socket, handle, input } = connectionOf(memoryOf(() => true, Number.POSITIVE_INFINITY));
  const responds: (() => void)[] = [];
  createHttpServer(
    (_request, respond) => void responds.push(() => respond({ status: 200, headers: {}, body: '' })),
  ).emit('connection', socket);
  const send = async (text: string): Promise<number> => {
    socket.push(Buffer.from(text));
    await nextTurn();
    return input.heldBytes;
  };
  assert.ok(
    (await send(`POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\nA: ${'b'.repeat(30 * KB)}`)) > 30 * KB,
  );
  assert.ok((await send('\r\n\r\n{}')) > 30 * KB);
  assert.ok((await send('GET / HTTP/1.1\r\nHost: h\r\n\r\n'.repeat(40))) > 100 * KB);
  assert.equal(handle.isReading, false);
  for (let answered = 0; answered < 41 && !socket.destroyed; await nextTurn())
    for (const respond of responds.splice(0)) {
      respond();
      answered++;
    }
  assert.deepEqual([input.heldBytes, handle.isReading], [0, true]);
  socket.destroy();
});

test('a socket goes on after a full chunk has been looked at and put back', async () => {
  const { socket } = connectionOf(memoryOf());
  socket.once('data', (chunk: Buffer) => {
    socket.pause().unshift(chunk);
    socket.unshift(socket.read());
  });
  await nextTurn();
  assert.equal(socket.push(Buffer.alloc(socket.readableHighWaterMark)), true);
  assert.equal(socket.push(Buffer.alloc(1)), false);
});
