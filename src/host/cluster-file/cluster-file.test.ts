import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { authorityKeyOf } from './derived.ts';
import {
  accessFileText,
  authorityPem,
  backupFileText,
  backupKeysOf,
  clusterFileText,
  idOf,
  isAuthorityOf,
  issueLogin,
  issueTls,
  newClusterFile,
  parseClusterFile,
  readClusterFile,
  readToolFile,
  rootPasswordOf,
} from './index.ts';

// The recorded values were computed from the reference page, with Python and OpenSSL. They must never change.
const SECRET = '000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f630dcd29';
const TEXT = `# A Quoin cluster file. Whoever has it owns the cluster and its backups.
format: 1
token: 5f2b
endpoints: https://10.0.0.1:2379,https://[::1]:2379
peer-urls: https://a.example:2380
backup-url: s3://backups/quoin?region=x
old-backup-keys: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaae0e77a50
secret: ${SECRET}
`;
const FILE = {
  secret: Buffer.from(Array.from({ length: 32 }, (_, i) => i)),
  token: '5f2b',
  endpoints: ['https://10.0.0.1:2379', 'https://[::1]:2379'],
  peerUrls: ['https://a.example:2380'],
  backupUrl: 's3://backups/quoin?region=x',
  oldBackupKeys: [Buffer.alloc(32, 0xaa)],
};

const parse = (text: string | Buffer) => parseClusterFile(Buffer.from(text as Buffer), 'f');

test('the file has its recorded format, however an editor has saved it', () => {
  assert.equal(clusterFileText(FILE), TEXT);
  const saved = [
    TEXT,
    `\ufeff${TEXT.replaceAll('\n', ' \r\n\r\n  ')}`,
    Buffer.from(`\ufeff${TEXT}`, 'utf16le'),
    `--- # production\n${TEXT.replaceAll('\n', '  # a note\n')}...\n`,
    TEXT.replace(SECRET, SECRET.toUpperCase()).replace(',', ', ').trimEnd(),
  ];
  for (const text of saved) assert.deepEqual(parse(text), FILE);
  const drawn = newClusterFile({ endpoints: FILE.endpoints, peerUrls: FILE.peerUrls });
  assert.deepEqual(parse(clusterFileText(drawn)), drawn);
  assert.notDeepEqual(newClusterFile(drawn).secret, drawn.secret);
  assert.notEqual(newClusterFile(drawn).token, drawn.token);
});

test('a wrong or damaged file is refused with the cause, and without its secret', () => {
  const cases: [string, RegExp][] = [
    ['', /f is empty/],
    ['name: a\n', /f is not a cluster file/],
    [TEXT.replace('format: 1', 'format: 3\nmore: x'), /format 3.*Upgrade/],
    [TEXT.replace('format: 1', `format: ${SECRET}`), /format is not a number/],
    [TEXT.replace('0a0b', '0b0a'), /the secret is mistyped/],
    [TEXT.replace('aaaa', 'aaab'), /an old backup key is mistyped/],
    [TEXT.replace('secret: ', 'secret:\n'), /line 9 does not begin with a known name/],
    [TEXT + TEXT, /line 10 repeats "format"/],
    [TEXT.replace('https://a.example:2380', SECRET), /"peer-urls" must list URLs/],
    [TEXT.replace('5f2b', '"5f2b"'), /the token has a character/],
  ];
  const isRefusal = (cause: RegExp) => (error: Error) =>
    error.name === 'ClusterFileError' && cause.test(error.message) && !/[\da-f]{12}/.test(error.message);
  for (const [text, cause] of cases) assert.throws(() => parse(text), isRefusal(cause), String(cause));
  for (let end = 0; end < TEXT.length - 1; end++)
    assert.throws(() => parse(TEXT.slice(0, end)), isRefusal(/^f /));
  assert.throws(() => readClusterFile(TEXT), isRefusal(/by its path/));
  assert.throws(() => readClusterFile('/missing'), isRefusal(/from \/missing: no such file/));
});

test('the derivations give their recorded values', async () => {
  assert.equal(rootPasswordOf(FILE), '7c3b0fe98655ff024031a2b0159651abad1d5c80d5e6586b');
  assert.deepEqual(
    backupKeysOf(FILE).map((key) => key.toString('hex')),
    ['953b0e679249c8d86268e6736723a1fdaac2d3ecaeecd4faba1f49419ae3d914', 'aa'.repeat(32)],
  );
  assert.equal(idOf(FILE.secret), 'd41e232b');
  const recorded = [
    ['server', '2d3c3503dd02bccbe84dad87a1ab76ac5d2b01d5c69a44c0e9be2e8a303d2328', '2bade479cfd7da11'],
    ['peer', '1d0d2e229059a6592dbf372bd91842277dab5cf89c3af44e4d10f0f45c80a9c6', '1f011ee116bb832a'],
    ['client', 'b3ac430047e0c3eee4b7c3ec126efb9ed22a5a0d5d9b714e9dea42766c117f3e', '6c6be39f4c30f442'],
  ] as const;
  for (const [authority, scalar, id] of recorded) {
    assert.equal(Buffer.from(authorityKeyOf(FILE.secret, authority).d!, 'base64url').toString('hex'), scalar);
    const { subject } = new X509Certificate(await authorityPem(FILE, authority));
    assert.equal(subject, `CN=Quoin ${authority} CA ${id}`);
  }
});

test("any host's ca.crt verifies a server's certificate, but neither a peer's nor another cluster's", async () => {
  const pem = await authorityPem(FILE);
  const authority = new X509Certificate(pem);
  const other = newClusterFile(FILE);
  const hosts = [
    '10.0.0.1',
    'A.example.',
    'bücher.example',
    'fe80::1%eth0',
    '::ffff:10.0.0.2',
    '',
    'localhost',
  ];
  const server = new X509Certificate((await issueTls(FILE, 'server', hosts)).cert);
  assert.ok(server.checkIssued(authority) && server.verify(authority.publicKey));
  assert.equal(
    server.subjectAltName!.replaceAll(/DNS:|IP Address:/g, ''),
    '10.0.0.1, a.example, xn--bcher-kva.example, FE80:0:0:0:0:0:0:1, 10.0.0.2, localhost, 127.0.0.1, 0:0:0:0:0:0:0:1',
  );
  assert.deepEqual(
    [server.validFrom, server.validTo],
    ['Jan  1 00:00:00 1970 GMT', 'Dec 31 23:59:59 9999 GMT'],
  );
  for (const { cert } of [await issueTls(FILE, 'peer', hosts), await issueTls(other, 'server', hosts)])
    assert.ok(!new X509Certificate(cert).verify(authority.publicKey));
  assert.deepEqual(
    [isAuthorityOf(FILE, pem), isAuthorityOf(other, pem), isAuthorityOf(FILE, 'text')],
    [true, false, false],
  );
});

test('only a rotation needs format 2, and a directory of the backup may have a "#" in its name', () => {
  for (const field of ['nextSecret', 'formerSecret']) {
    const file = { ...FILE, [field]: Buffer.alloc(32, 1) };
    assert.match(clusterFileText(file), /^format: 2$/m);
    assert.deepEqual(parse(clusterFileText(file)), file);
  }
  using folder = mkdtempDisposableSync(join(tmpdir(), 'cluster-file-'));
  const backupUrl = join(folder.path, 'set #2');
  mkdirSync(backupUrl);
  for (const comment of ['', ' # a note'])
    assert.equal(parse(clusterFileText({ ...FILE, backupUrl: backupUrl + comment })).backupUrl, backupUrl);
});

test('an access file and a backup file have no secret, and are refused if they are cut short', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'cluster-file-'));
  const path = join(folder.path, 'file');
  const read = (text: string) => {
    writeFileSync(path, text);
    return readToolFile(path);
  };
  const rotating = { ...FILE, nextSecret: Buffer.alloc(32, 1) };
  const { cert, key } = await issueLogin(rotating, 'zoë, CN=root');
  assert.equal(new X509Certificate(cert).toLegacyObject().subject.CN, 'zoë, CN=root');
  assert.ok(isAuthorityOf({ secret: rotating.nextSecret }, cert, 'client'));
  const access = { endpoints: FILE.endpoints, ca: await authorityPem(rotating), cert, key };
  const backup = { url: FILE.backupUrl, keys: backupKeysOf(rotating) };
  for (const [text, content] of [
    [accessFileText(access), { access }],
    [backupFileText(backup), { backup }],
  ] as const) {
    assert.deepEqual(read(text), content);
    assert.throws(() => readClusterFile(path), /has no secret/);
    for (let end = 0; end < text.length - 3; end += 7)
      assert.throws(() => read(text.slice(0, end)), { name: 'ClusterFileError' });
  }
});
