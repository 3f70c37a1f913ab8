import assert from 'node:assert/strict';
import { test } from 'node:test';
import { areSameUrls, canonicalAddress, includesUrl } from './address.ts';

test('every pattern of zeros is shortened as the URL standard does it', () => {
  for (let zeros = 0; zeros < 256; zeros++) {
    const full = Array.from({ length: 8 }, (_, i) => ((zeros >> i) & 1 ? '0000' : `0A${i}0`)).join(':');
    const short = new URL(`http://[${full}]`).hostname.slice(1, -1);
    assert.deepEqual([full, short].map(canonicalAddress), [short, short]);
  }
});

test('mapped addresses become IPv4, and zones, names and invalid addresses stay', () => {
  const spelled = ['::FFFF:10.0.1.2', '::ffff:a00:102', '64:ff9b::0.0.0.1', 'FE80:0::1%Eth0'];
  assert.deepEqual(spelled.map(canonicalAddress), ['10.0.1.2', '10.0.1.2', '64:ff9b::1', 'fe80::1%Eth0']);
  for (const text of ['', 'Cafe', '10.0.0.1', '01::2::3', '01:2', '::0g', '::1.2.3.256', '::256.2.3.4'])
    assert.equal(canonicalAddress(text), text);
});

test('URLs differ by scheme, address and port, but not by spelling or order', () => {
  assert.ok(areSameUrls(['http://[0::2]:1', 'http://[::1]:1'], ['http://[0::1]:1', 'http://[::2]:1']));
  assert.ok(includesUrl(['http://[::ffff:10.0.0.1]:1'], 'http://10.0.0.1:1'));
  assert.ok(!includesUrl(['https://[::1]:1', 'http://[1::]:1', 'http://[::1]:2'], 'http://[::1]:1'));
});
