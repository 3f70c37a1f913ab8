import assert from 'node:assert/strict';
import { test } from 'node:test';
import { localAddressOf } from './local-address.ts';

function addressOf(isOn: boolean, ...hosts: string[]): string | undefined {
  const featureGates = new Map([['SetMemberLocalAddr', { stage: 'ALPHA' as const, isOn }]]);
  return localAddressOf(
    { featureGates, advertisePeerUrls: hosts.map((host) => `http://${host}:2380`) },
    { log() {} },
  );
}

test('the local address is the first advertised one that peers can reach, if the gate is on', () => {
  const unsuitable = ['name', '127.0.0.2', '0.0.0.0', '[::1]', '[::]'];
  assert.equal(addressOf(true, ...unsuitable), undefined);
  assert.equal(addressOf(true, ...unsuitable, '192.0.2.1', '192.0.2.2'), '192.0.2.1');
  assert.equal(addressOf(true, '[2001:db8::1]'), '2001:db8::1');
  assert.equal(addressOf(false, '192.0.2.1'), undefined);
});
