import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { noteIdle } from './idle-connections.ts';
import { OpenConnections } from './open-connections.ts';

/** Opens sockets until one is refused, and returns their number; they stay open. */
function fill(connections: OpenConnections, side: 'client' | 'peer'): Socket[] {
  const open: Socket[] = [];
  for (;;) {
    const socket = new Socket();
    if (!connections.admit(socket, side)) {
      assert.ok(socket.destroyed);
      return open;
    }
    open.push(socket);
  }
}

test('clients leave descriptors for the log and the other members, and those for the log', async () => {
  const notes: string[] = [];
  const log = { log: (_level: string, message: string) => void notes.push(message) };
  const connections = new OpenConnections(400, log);
  const clients = fill(connections, 'client');
  assert.equal(clients.length, 250);
  assert.equal(fill(connections, 'peer').length, 60);
  assert.equal(fill(connections, 'client').length, 0);
  // Once a minute is enough.
  assert.deepEqual(notes, ['rejected connection on client endpoint', 'rejected connection on peer endpoint']);
  assert.equal(connections.refusals.totals.get('descriptors')?.count, 3);
  for (const socket of clients.slice(0, 70)) socket.destroy();
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(fill(connections, 'client').length, 10);
});

test('a low limit leaves some connections, an unknown one all', () => {
  const log = { log: () => {} };
  assert.equal(fill(new OpenConnections(100, log), 'client').length, 25);
  const unbounded = new OpenConnections(0, log);
  for (let i = 0; i < 1000; i++) assert.ok(unbounded.admit(new Socket(), 'client'));
});

test('forwarding leaves descriptors for clients and for Raft', () => {
  const reserveAll = (connections: OpenConnections): number => {
    let count = 0;
    while (connections.takeForwardingSlot()) count++;
    return count;
  };
  const quiet = new OpenConnections(400, { log() {} });
  assert.deepEqual([reserveAll(quiet), fill(quiet, 'client').length], [100, 150]);
  quiet.releaseForwardingSlot();
  assert.equal(fill(quiet, 'client').length, 1);
  const full = new OpenConnections(400, { log() {} });
  fill(full, 'client');
  assert.deepEqual([reserveAll(full), fill(full, 'peer').length], [30, 30]);
});

test('idle connections are closed only in a shortage, and only if they are still idle', () => {
  for (const shortage of ['descriptors', 'memory', 'growing data']) {
    const connections = new OpenConnections(shortage === 'descriptors' ? 12 : 0, { log() {} });
    const sockets = [new Socket(), new Socket(), new Socket()];
    for (const socket of sockets.slice(0, 2)) noteIdle(socket);
    for (const socket of sockets) assert.ok(connections.admit(socket, 'client') && !sockets[0].destroyed);
    Object.defineProperty(sockets[1], 'bytesRead', { value: 1 });
    connections.hasRoom = () => shortage === 'descriptors';
    if (shortage === 'growing data') assert.ok(connections.closeIdle());
    else assert.ok(connections.admit(new Socket(), 'client'));
    assert.deepEqual(
      sockets.map(({ destroyed }) => destroyed),
      [true, false, false],
      shortage,
    );
  }
});
