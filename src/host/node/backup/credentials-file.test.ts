import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { useBackupCredentials, useCredentialsDespiteProblems } from './credentials-file.ts';

const before = { ...process.env };
afterEach(() => {
  for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name];
  Object.assign(process.env, before);
});

const ID = 'AWS_ACCESS_KEY_ID=id\n';
const use = (text: string, urls = ['s3://bucket'], environment = {}) => ({
  path: 'aws.env',
  content: Buffer.from(text),
  urls,
  environment,
});

test('a value is read as it stands, in the form of a shell, of systemd or of a profile', () => {
  const values = {
    'a#b': 'a#b',
    '#a': '#a',
    a$b: 'a$b',
    'a;b+/==': 'a;b+/==',
    "a # it's a comment; B=$(c);": 'a',
    ' # a comment': '',
    '"a #$b;" # a comment': 'a #$b;',
    "'$(a)\\ B=c;'": '$(a)\\ B=c;',
  };
  for (const [written, value] of Object.entries(values)) {
    const text = `#!/bin/sh\r\n\r\n export AWS_SECRET_ACCESS_KEY=${written}\r\nOTHER=1\r\n`;
    assert.deepEqual(useBackupCredentials(use(text)), { AWS_SECRET_ACCESS_KEY: value }, written);
  }
  assert.deepEqual(
    useBackupCredentials(use('[work]\n; a comment\naws_access_key_id = id\nregion = r\noutput = json\n')),
    { AWS_ACCESS_KEY_ID: 'id', AWS_REGION: 'r' },
  );
});

test('an unclear line is refused by its number, and is not shown', () => {
  const lines: [string, RegExp][] = [
    ['AWS_SECRET_ACCESS_KEY=hidden;', /ends with ";"/],
    ['AWS_SECRET_ACCESS_KEY="hidden"; # a comment', /ends with ";"/],
    ['export AWS_REGION=r AWS_SECRET_ACCESS_KEY=hidden', /second assignment/],
    ['AWS_REGION="r";AWS_SECRET_ACCESS_KEY=hidden', /second assignment/],
    ['AWS_REGION= AWS_SECRET_ACCESS_KEY=hidden', /second assignment/],
    ['aws_access_key_id=hidden', /second assignment to the variable of line 1/],
    [`AWS_SECRET_ACCESS_KEY=\${hidden}`, /not expanded/],
    ['AWS_SECRET_ACCESS_KEY="$(cat hidden)"', /not expanded/],
    ['AWS_SECRET_ACCESS_KEY="hidden', /quotes/],
    ['AWS_SECRET_ACCESS_KEY=“hidden”', /quotes/],
    ['AWS_SECRET_ACCESS_KEY="hidden"#a', /more text/],
    ['AWS_SECRET_ACCESS_KEY=hidden\\', /backslash/],
    ['AWS_SECRET_ACCESS_KEY: hidden', /NAME=VALUE/],
    ['secret_access_key = hidden', /name for a key/],
    ['REGION=hidden', /Name it AWS_REGION/],
    ['role_arn = hidden', /only in a profile/],
    ...['AWS_ENDPOINT', 'AWS_ENDPOINTS', 'S3_ENDPOINT', 'AWS_S3_ENDPOINT_URL', 'endpoint'].map(
      (name): [string, RegExp] => [`${name}=https://hidden`, /Name it AWS_ENDPOINT_URL/],
    ),
  ];
  for (const [line, cause] of lines) {
    const { problem = '' } = useCredentialsDespiteProblems(use(ID + line));
    assert.match(problem, /^--backup-credentials: line 2 of aws\.env /, line);
    assert.match(problem, cause, line);
    assert.doesNotMatch(problem, /hidden/i);
    assert.throws(() => useBackupCredentials(use(ID + line)), { name: 'CredentialsError', message: problem });
  }
});

test("another program's name for the endpoint is ignored if every bucket has one", () => {
  const text = `${ID}S3_ENDPOINT=https://s3.test\n`;
  const url = 's3://bucket?endpoint=https://s3.test';
  useBackupCredentials(use(text, [url, '', '/archive']));
  useBackupCredentials(use(text, undefined, { AWS_ENDPOINT_URL_S3: 'https://s3.test' }));
  useBackupCredentials(use(`${text}endpoint_url = https://s3.test\n`));
  useBackupCredentials(use(`${ID}AWS_USE_FIPS_ENDPOINT=true\nETCDCTL_ENDPOINTS=a:2379\n`));
  assert.throws(() => useBackupCredentials(use(text, [url, 's3://other'])), /line 2/);
});

test('a member reads unclear lines as release 0.10 did, and the others as they stand', () => {
  const text = `AWS_ACCESS_KEY_ID=old\n${ID}AWS_SECRET_ACCESS_KEY=a#b\nAWS_REGION="r";\nNO_PROXY=a, b\n`;
  assert.deepEqual(useCredentialsDespiteProblems(use(text)).variables, {
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'a#b',
    AWS_REGION: 'r',
    NO_PROXY: 'a, b',
  });
});
