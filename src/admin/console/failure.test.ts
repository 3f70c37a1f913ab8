import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Status } from '../../base/stdx/index.ts';
import { EtcdError } from '../../clients/client/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import { isSizeRefusal } from '../key-file/index.ts';
import { failureOf } from './failure.ts';

test('the page recognises a refusal for size by its reason, whatever the text', () => {
  const isRecognised = ({ code, message }: Refusal): boolean =>
    isSizeRefusal(Object.assign(new Error(), failureOf(new EtcdError(code, message)), { message: '' }));
  const byGrpc = { code: Status.RESOURCE_EXHAUSTED, message: 'received message larger than max (9 vs. 8)' };
  const refusals = [Reason.TOO_LARGE, Reason.TOO_MANY_OPS, byGrpc, Reason.NO_LEADER];
  assert.deepEqual(refusals.map(isRecognised), [true, true, true, false]);
});
