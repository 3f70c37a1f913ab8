/**
 * Every refusal that etcd knows, for a read and for a write: what the client calls it, whether it asks again, and whether it
 * says that the write may have been done.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect, type ErrorReason } from '../../../src/programs/exports/client.ts';
import { Status } from '../../../src/rpc/transport/index.ts';
import { Reason } from '../../../src/rpc/wire/index.ts';
import { failureOf } from './scenarios.ts';
import { ScriptedServer } from './scripted-server.ts';

/** Refused before anything was begun, so that even a write is made again. */
const UNBEGUN: readonly ErrorReason[] = [
  'NO_LEADER',
  'NOT_FOR_LEARNER',
  'TOO_MANY_REQUESTS',
  'AUTH_OLD_REVISION',
  'DISK_STALLED',
];

/** The server does not know what becomes of the request. */
const UNDECIDED: readonly ErrorReason[] = [
  'STOPPED',
  'TIMEOUT',
  'TIMEOUT_LEADER_FAILED',
  'TIMEOUT_CONNECTION_LOST',
  'TIMEOUT_TRANSFER',
];

/** The server's own deadline is no reason to ask again. */
const OWN_DEADLINE: ErrorReason = 'DEADLINE_EXCEEDED';

for (const [name, refusal] of Object.entries(Reason)) {
  const reason = name as ErrorReason;
  const isRepeatedRead =
    UNBEGUN.includes(reason) ||
    UNDECIDED.includes(reason) ||
    (refusal.code === Status.UNAVAILABLE && reason !== OWN_DEADLINE);

  test(`${name}, for a read`, async () => {
    const server = await ScriptedServer.start([refusal]);
    const client = connect(server.endpoint);
    try {
      if (isRepeatedRead) {
        assert.equal(await client.get('a'), undefined);
        assert.deepEqual(server.requests, ['Range', 'Range']);
        return;
      }
      const error = await failureOf(client.get('a'));
      assert.deepEqual(
        [error['reason'], error['code'], error.message],
        [reason, refusal.code, refusal.message],
      );
      assert.equal(error['mayHaveBeenDone'], false);
      assert.deepEqual(server.requests, ['Range']);
    } finally {
      client.close();
      server.close();
    }
  });

  test(`${name}, for a write`, async () => {
    const server = await ScriptedServer.start([refusal]);
    const client = connect(server.endpoint);
    try {
      if (UNBEGUN.includes(reason)) {
        assert.equal((await client.put('a', '1')).revision, 7);
        assert.deepEqual(server.requests, ['Put', 'Put']);
        return;
      }
      const error = await failureOf(client.put('a', '1'));
      assert.deepEqual(
        [error['reason'], error['code'], error.message],
        [reason, refusal.code, refusal.message],
      );
      assert.equal(error['mayHaveBeenDone'], UNDECIDED.includes(reason) || reason === OWN_DEADLINE);
      assert.equal(error['endpoint'], server.endpoint);
      assert.deepEqual(server.requests, ['Put']);
    } finally {
      client.close();
      server.close();
    }
  });
}
