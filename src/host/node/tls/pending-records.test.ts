import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { removeDir, TestAuthority } from '../../../../tests/support/harness/index.ts';
import { ignorePendingRecords } from './pending-records.ts';

test('a request is sent although session tickets are unread', async (t) => {
  const authority = await TestAuthority.make('tickets');
  t.after(() => removeDir(authority.folder));
  const { cert, key } = await authority.issue();
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (_, response) =>
    response.end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const socket = ignorePendingRecords(connect({ host: '127.0.0.1', port, ca: readFileSync(authority.ca) }));
  t.after(() => socket.destroy());
  // The server has just written the tickets, and the event loop has not polled since.
  await once(server, 'secureConnection');
  await new Promise(setImmediate);
  const [response] = await once(get({ createConnection: () => socket }), 'response');
  assert.equal(response.statusCode, 200);
});
