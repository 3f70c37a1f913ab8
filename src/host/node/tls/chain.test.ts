import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { makeCertificate } from '../../../../tests/support/fixtures/node/certificate-fixture.ts';
import { TestAuthority } from '../../../../tests/support/harness/pki.ts';
import { AuthorityPool } from './authority-pool.ts';
import { isForHost } from './certificate-names.ts';
import { verificationProblem } from './chain.ts';
import { SIGNATURE_CHECKS_MAX } from './limits.ts';
import { parseCertificate } from './parsed-certificate.ts';

test('hosts are matched as Go matches them', async () => {
  const expected: readonly (readonly [
    name: string,
    matching: readonly string[],
    others: readonly string[],
  ])[] = [
    ['*.etcd', ['a.etcd', 'A.ETCD.'], ['etcd', 'a.b.etcd', '*.etcd.x']],
    ['etcd', ['etcd', 'etcd.', 'ETCD'], ['etcd..', 'etcd.local', '']],
    ['etcd.', ['etcd.'], ['etcd']],
    ['etcd_1.net_2', ['etcd_1.net_2', 'etcd_1.net_2.'], ['etcd-1.net_2']],
    ['foo*.example.com', ['foo*.example.com'], ['foo1.example.com']],
    ['*', ['*'], ['a', 'localhost']],
    ['xn--bcher-kva.example', ['xn--bcher-kva.example'], ['bücher.example']],
    ['10.0.0.1', ['10.0.0.1', '::ffff:10.0.0.1'], ['10.0.0.2', '::1']],
    ['2001:db8::1', ['2001:db8::1', '2001:0DB8:0:0::1'], ['2001:db8::2', '2001:db8::1%eth0']],
  ];
  for (const [name, matching, others] of expected) {
    const { certificate } = await makeCertificate('CN=common', [name]);
    const found = [...matching, ...others].filter((host) => isForHost(certificate, host));
    assert.deepEqual(found, matching, name);
  }
});

test('a bundle full of authorities of one name costs a bounded number of signatures', async () => {
  const read = (pem: string) => parseCertificate(new X509Certificate(pem));
  const signer = await TestAuthority.make('CN=same');
  const others = await Promise.all(
    Array.from({ length: SIGNATURE_CHECKS_MAX }, () => makeCertificate('CN=same', [])),
  );
  const leaf = read(readFileSync((await signer.issue()).cert, 'utf8'));
  const judge = (count: number): string | undefined => {
    const pool = new AuthorityPool([
      ...others.slice(0, count).map((made) => made.certificate),
      read(signer.pem),
    ]);
    return verificationProblem([leaf], pool, { purpose: 'server' }, Date.now());
  };
  assert.equal(judge(SIGNATURE_CHECKS_MAX - 1), undefined);
  assert.match(judge(SIGNATURE_CHECKS_MAX) ?? '', /signature check attempts limit reached/);
});

test('a signature that was verified before does not stand in for trust or validity', async () => {
  const read = (pem: string) => parseCertificate(new X509Certificate(pem));
  const [signer, namesake] = [await TestAuthority.make('CN=same'), await TestAuthority.make('CN=same')];
  const leaf = read(readFileSync((await signer.issue()).cert, 'utf8'));
  const trusted = new AuthorityPool([read(signer.pem)]);
  const judge = (pool: AuthorityPool, nowMs: number) =>
    verificationProblem([leaf], pool, { purpose: 'server' }, nowMs);
  assert.equal(judge(trusted, Date.now()), undefined);
  assert.match(judge(new AuthorityPool([read(namesake.pem)]), Date.now())!, /unknown authority/);
  assert.match(judge(trusted, leaf.validToMs + 1)!, /has expired/);
});
