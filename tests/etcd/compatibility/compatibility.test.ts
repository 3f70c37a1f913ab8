import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RPC_METHODS } from '../../../src/rpc/wire/index.ts';
import { withMember } from '../../support/harness/with-member.ts';

test("a member serves every RPC of etcd's API", () =>
  withMember({}, async ({ raw }) => {
    // This is no valid message, so a method that is served refuses it without any effect.
    const malformed = Buffer.of(0xff);
    const isUnknown = async (path: string): Promise<boolean> =>
      /^unknown (service|method)/.test((await raw.unary(path, malformed)).message);
    assert.equal(await isUnknown('/etcdserverpb.KV/Nothing'), true);
    for (const { path } of RPC_METHODS) assert.equal(await isUnknown(path), false, path);
  }));
