import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestHeaders, responseHeaders } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';

function environmentOf(version: string): EtcdPeerEnvironment {
  const self: EtcdPeerEnvironment['self'] = { clusterId: 7n, memberId: 1n, peerUrls: [] };
  return { self, version: () => version } as EtcdPeerEnvironment;
}

test('a version that etcd cannot read is in no header', () => {
  for (const headers of [requestHeaders, responseHeaders]) {
    assert.equal(headers(environmentOf('3.5.0'))['X-Server-Version'], '3.5.0');
    for (const version of ['', '3.6', 'v3.6.0'])
      assert.throws(() => headers(environmentOf(version)), /semantic/);
  }
});
