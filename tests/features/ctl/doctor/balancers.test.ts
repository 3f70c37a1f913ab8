/** A load balancer differs from an address that members have copied from one another. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isBalancer } from '../../../../src/admin/doctor/index.ts';
import { memberWith } from './healthy.ts';

const CASES = [
  ['another host, by two of three', 'http://10.0.0.9:2379', 2, true],
  ['another host, by one', 'http://10.0.0.9:2379', 1, false],
  ["another port of a member's host, by all", 'http://10.0.0.1:443', 3, true],
  ["another port of a member's host, by two of three", 'http://10.0.0.1:443', 2, false],
  ["a member's own address, by all", 'http://10.0.0.1:2379', 3, false],
] as const;

test('which advertised URLs are load balancers', () => {
  for (const [name, url, count, expected] of CASES) {
    const members = [1, 2, 3].map((id) => memberWith(id, id <= count ? { clientUrls: [url] } : {}));
    assert.equal(isBalancer(members, url), expected, name);
  }
});
