/** The arm64 image under qemu's user-mode emulation. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { MemberProcess } from '../../support/harness/index.ts';
import { ARCHITECTURES, readImage, skipWithoutRelease } from './release-files.ts';

const QEMU = 'qemu-aarch64-static';
const EMULATED_TIMEOUT_MS = 300_000;
const skip = ARCHITECTURES.includes('arm64')
  ? skipWithoutRelease(QEMU)
  : 'there is no arm64 image: run ".ci/run arm64"';

test('the arm64 image takes a password and a put', { skip }, async (t) => {
  const image = readImage(`quoin-${QUOIN_VERSION}.oci.tar`, 'arm64');
  assert.ok(image.compressedBytes < 60e6, `the image has ${image.compressedBytes} bytes`);
  const root = image.unpack();
  const member = await MemberProcess.prepare('quoin', {
    launcher: [QEMU, '-L', root, join(root, 'usr/lib/quoin/node/bin/node')],
    path: join(root, 'usr/local/bin/quoin'),
    env: { ETCD_ROOT_PASSWORD: 'secret' },
    // A long election timeout also lengthens the server's time limit for a request.
    flags: ['--bcrypt-cost=4', '--election-timeout=20000'],
    readyTimeoutMs: EMULATED_TIMEOUT_MS,
  });
  t.after(() => member.stop('SIGKILL'));
  await member.start();
  const client = connect({
    endpoints: member.endpoint,
    user: { name: 'root', password: 'secret' },
    timeoutMs: EMULATED_TIMEOUT_MS,
    pingTimeoutMs: EMULATED_TIMEOUT_MS,
  });
  t.after(() => client.close());
  await client.put('key', 'value');
  assert.equal((await client.get('key'))?.value, 'value');
});
