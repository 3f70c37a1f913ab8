/** A difference is seen, and accepted only by the rule that is there for it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED_DIFFERENCES } from './accepted-differences.ts';
import type { Case } from './case.ts';
import { compareCase } from './compare.ts';
import type { Line } from './conversation.ts';

const CASE: Case = { name: 'range: an unknown order', play: () => Promise.resolve() };
const TARGET = { members: 1, security: 'plain', protocol: 'grpc' } as const;

function differences(each: Case, etcd: readonly string[], quoin: readonly string[]) {
  const lines = (texts: readonly string[]): Line[] => texts.map((text, i) => ({ what: `call ${i}`, text }));
  return compareCase(each, TARGET, lines(etcd), lines(quoin), ACCEPTED_DIFFERENCES);
}

test('equal accounts have no difference', () => {
  assert.deepEqual(differences(CASE, ['OK {}', '3 no'], ['OK {}', '3 no']), []);
});

test('a different or missing response is a difference', () => {
  const [other, missing] = differences(CASE, ['OK {}', 'OK {}', 'OK {}'], ['OK {}', 'OK {"more":true}']);
  assert.deepEqual([other!.what, other!.quoin, other!.accepted], ['call 1', 'OK {"more":true}', undefined]);
  assert.deepEqual([missing!.what, missing!.quoin, missing!.accepted], ['call 2', 'nothing', undefined]);
});

test('an accepted difference applies only to its own row, case and text', () => {
  const stream = { ...CASE, name: 'range: as a stream' };
  const refusal = '12 unknown method RangeStream for service etcdserverpb.KV';
  assert.match(differences(stream, [refusal], ['OK {}'])[0]!.accepted!.row, /RangeStream/);
  assert.match(
    differences(stream, [`${refusal} [HTTP 501]`], ['OK {} [HTTP 200]'])[0]!.accepted!.row,
    /RangeStream/,
  );
  assert.equal(differences(CASE, [refusal], ['OK {}'])[0]!.accepted, undefined);
  assert.equal(differences(stream, ['3 etcdserver: key not found'], ['OK {}'])[0]!.accepted, undefined);
  assert.equal(differences(stream, ['OK {}'], [refusal])[0]!.accepted, undefined);
});
