import assert from 'node:assert/strict';
import { test } from 'node:test';
import { constraintProblem } from './name-constraints.ts';

test('a wildcard that covers an excluded host is refused, in a DNS name and in a URI', () => {
  const none = { hosts: [], uris: [], emails: [], networks: [] };
  const excluded = { ...none, hosts: ['a.example.com'], uris: ['a.example.com'] };
  const problemOf = (hosts: string[], uris: string[]): string =>
    constraintProblem(
      { hosts, uris, emails: [], addresses: [], isEmpty: false, text: '' },
      { permitted: none, excluded, hasUnknown: false },
    ) ?? '';
  assert.match(problemOf(['*.example.com'], []), /DNS name .* is excluded/);
  assert.match(problemOf([], ['spiffe://*.example.com/x']), /URI .* is excluded/);
  assert.equal(problemOf(['*.example.org'], ['spiffe://*.example.org/x', 'spiffe://b.example.com']), '');
});
