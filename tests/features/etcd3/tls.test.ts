/** Both packages at a server with TLS: `credentials` are the content of PEM files. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import * as original from 'etcd3';
import * as ours from '../../../src/programs/exports/etcd3.ts';
import { type RunningServer, startServer } from '../../../src/programs/exports/server.ts';
import {
  type CertificateFiles,
  removeDir,
  TestAuthority,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';
import { outcome, type Package } from './scenarios.ts';
import { releaseTimers } from './stage.ts';

releaseTimers();
describe('etcd3 and quoin/etcd3 by TLS', () => {
  let authority: TestAuthority;
  let stranger: TestAuthority;
  let own: CertificateFiles;
  let server: RunningServer;
  let awake: NodeJS.Timeout;
  before(async () => {
    awake = setInterval(() => {}, WAIT_TIMEOUT_MS);
    awake.ref();
    [authority, stranger] = [await TestAuthority.make('one'), await TestAuthority.make('another')];
    const { cert, key } = await authority.issue();
    own = await authority.issue({ commonName: 'ada' });
    server = await startServer({
      memory: true,
      listen: 'https://127.0.0.1:0',
      flags: {
        'cert-file': cert,
        'key-file': key,
        'client-cert-auth': true,
        'trusted-ca-file': authority.ca,
      },
    });
  });
  after(async () => {
    await server.close();
    for (const each of [authority, stranger]) removeDir(each.folder);
    clearInterval(awake);
  });

  /** By a client that waits so long for a connection. */
  async function read(
    etcd3: Package,
    dialTimeout: number,
    trusted: TestAuthority,
    shown?: CertificateFiles,
  ): Promise<unknown> {
    const client = new etcd3.Etcd3({
      // The original cannot reach an IP address by TLS on Node.js 26.
      hosts: server.endpoints[0]!.replace('127.0.0.1', etcd3 === original ? 'localhost' : '127.0.0.1'),
      credentials: {
        rootCertificate: readFileSync(trusted.ca),
        ...(shown && { privateKey: readFileSync(shown.key), certChain: readFileSync(shown.cert) }),
      },
      dialTimeout,
    });
    const end = await outcome(etcd3, async () => {
      await client.put('a').value('1');
      return client.get('a').string();
    });
    client.close();
    return end;
  }

  for (const [name, etcd3] of Object.entries({
    etcd3: original,
    'quoin/etcd3': ours as unknown as Package,
  })) {
    test(`${name} shows its certificate`, { timeout: WAIT_TIMEOUT_MS }, async () => {
      assert.equal(await read(etcd3, WAIT_TIMEOUT_MS, authority, own), '1');
    });

    test(`${name} trusts no other CA, and is rejected without a certificate`, {
      timeout: WAIT_TIMEOUT_MS,
    }, async () => {
      for (const end of [await read(etcd3, 200, stranger, own), await read(etcd3, 200, authority)]) {
        const { error, isRecoverable } = end as Record<string, unknown>;
        assert.deepEqual([error, isRecoverable], ['GRPCUnavailableError', true]);
      }
    });

    test(`${name} refuses a key that is none`, () => {
      const credentials = {
        rootCertificate: readFileSync(authority.ca),
        privateKey: Buffer.from('none'),
      };
      const certChain = readFileSync(own.cert);
      assert.throws(
        () => new etcd3.Etcd3({ hosts: server.endpoints[0]!, credentials: { ...credentials, certChain } }),
      );
    });
  }
});
