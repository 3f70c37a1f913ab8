/** The verdicts here are those of Go 1.26. */
import assert from 'node:assert/strict';
import { webcrypto, X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { parseCertificate } from './parsed-certificate.ts';
import { arePoliciesValid, type Policies } from './policies.ts';
import { loadX509Library } from './x509-library.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const x509 = await loadX509Library();
const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);

async function rawCertificate(id?: string, hex = ''): Promise<Buffer> {
  const extensions = id === undefined ? [] : [new x509.Extension(id, false, Buffer.from(hex, 'hex'))];
  const options = { name: 'CN=name', keys, signingAlgorithm: ALGORITHM, extensions };
  return Buffer.from((await x509.X509CertificateGenerator.createSelfSigned(options)).rawData);
}

const parse = (raw: Buffer): unknown => parseCertificate(new X509Certificate(raw));

function uri(text: string): string {
  return Buffer.concat([Buffer.of(0x30, text.length + 2, 0x86, text.length), Buffer.from(text)]).toString(
    'hex',
  );
}

test('a malformed extension is refused, even if it is not critical', async () => {
  const values: readonly (readonly [id: string, sound: string, ...malformed: string[]])[] = [
    ['2.5.29.14', '0401aa', '0500', '048101aa'],
    ['2.5.29.15', '03020780', '03020781', '0300'],
    ['2.5.29.17', uri('spiffe://a.b/c?%'), ...['x://a..b', 'x://a b', 'x://a/%zz', 'x://a:b', ':a'].map(uri)],
    ['2.5.29.19', '30060101ff020100', '3003010101', '30060101ff0201ff', '30070101ff02020001'],
    ['2.5.29.30', '3007a0053003820161', '3007a005300382016100', '300da00b30098607312e322e332e34'],
    ['2.5.29.31', '30093007a005a003860161', '0500', '30063004a002a100'],
    ['2.5.29.32', '3005300306012a', '0500', '300a300306012a300306012a', '3005300306018a'],
    ['2.5.29.33', '3008300606012a06012b', '0500', '3005300306012a'],
    ['2.5.29.35', '30038001aa', '0500', '30038002aa'],
    ['2.5.29.36', '3003800100', '0500', '30028000'],
    ['2.5.29.37', '300306012a', '300306018a', '30020600'],
    ['2.5.29.54', '020100', '0500'],
    ['1.3.6.1.5.5.7.1.1', '3008300606012a860161', '0500', '30023000'],
  ];
  for (const [id, sound, ...malformed] of values) {
    parse(await rawCertificate(id, sound));
    for (const hex of malformed) {
      const certificate = new X509Certificate(await rawCertificate(id, hex));
      assert.throws(() => parseCertificate(certificate), `${id} ${hex}`);
    }
  }
});

test('a version after 3, a name with a wrong character, and two signature algorithms are refused', async () => {
  const sound = (await rawCertificate()).toString('hex');
  for (const [from, to, reason] of [
    ['a003020102', 'a003020103', /invalid version/],
    ['13046e616d65', '13046e615f65', /invalid attribute value/],
    ['2a8648ce3d040302', '2a8648ce3d040303', /don't match/],
  ] as const) {
    assert.throws(() => parse(Buffer.from(sound.replace(from, to), 'hex')), reason);
  }
});

test('policies are followed from the authority down to the certificate', () => {
  const ANY = '551d2000';
  const isValid = (leaf: Policies, ...authorities: Policies[]): boolean =>
    arePoliciesValid(
      [leaf, ...authorities, {}].map((each, i) => ({ ...each, subject: `${i}`, issuer: `${i + 1}` })),
    );
  const strict = { policies: ['a'], requireExplicitPolicy: 0 };
  const mapping = { policies: ['a'], policyMappings: [['a', 'b']] } as const;
  assert.ok(isValid({}, { policies: ['a'] }));
  assert.ok(isValid({ policies: ['a'] }, strict) && isValid({ policies: [ANY] }, strict));
  assert.ok(!isValid({}, strict) && !isValid({ policies: ['b'] }, strict));
  assert.ok(!isValid({ policies: [ANY] }, { ...strict, inhibitAnyPolicy: 0 }));
  assert.ok(isValid({ policies: ['b'] }, mapping, strict) && !isValid({ policies: ['a'] }, mapping, strict));
  assert.ok(!isValid({ policies: ['b'] }, mapping, { ...strict, inhibitPolicyMapping: 0 }));
  assert.ok(!isValid({}, { policies: ['a'], policyMappings: [[ANY, 'a']] }));
});
