/** The package's additions to the client: files, names, spans, and nothing unasked. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import {
  connect,
  fromSchema,
  type OpenTelemetryApi,
  type StandardSchema,
} from '../../../src/programs/exports/client.ts';
import { DnsServer } from '../../support/fixtures/dns-server.ts';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  skipWithoutServer,
  TestAuthority,
} from '../../support/harness/index.ts';
import { failureOf } from './scenarios.ts';
import { ScriptedServer } from './scripted-server.ts';

const FACE = pathToFileURL(join(REPOSITORY_ROOT, 'src/programs/exports/client.ts')).href;

test('an import loads no package, and nothing of the server', async () => {
  // A loader hook sees each module that is loaded.
  const hook = `export async function load(url, context, next) {
    process._rawDebug(url);
    return next(url, context);
  }`;
  const hookUrl = `data:text/javascript,${encodeURIComponent(hook)}`;
  const program = `import { register } from 'node:module'; register(${JSON.stringify(hookUrl)}); await import('${FACE}');`;
  const { code, stderr } = await runCommand(process.execPath, ['--input-type=module', '-e', program]);
  assert.equal(code, 0, stderr);
  const loaded = stderr.split('\n').filter((line) => /^(?:file|node):/.test(line));
  assert.ok(loaded.some((url) => url.endsWith('/client/client.ts')));
  const unwanted = loaded.filter((url) =>
    /node_modules|\/src\/(?:raft|member|store|simulation|host\/(?:embed|config|data-dir))\//.test(url),
  );
  assert.deepEqual(unwanted, []);
});

test('by TLS, with a certificate that is renewed in place', {
  skip: skipWithoutServer('quoin'),
}, async () => {
  const authority = await TestAuthority.make('authority');
  const server = await authority.issue();
  const [first, second] = [
    await authority.issue({ commonName: 'one' }),
    await authority.issue({ commonName: 'two' }),
  ];
  const strangers = await (await TestAuthority.make('authority')).issue();
  const certFile = join(authority.folder, 'client.pem');
  const keyFile = join(authority.folder, 'client-key.pem');
  const use = (files: { cert: string; key: string }): void => {
    copyFileSync(files.cert, certFile);
    copyFileSync(files.key, keyFile);
  };
  use(first);
  const member = await MemberProcess.launch('quoin', {
    tls: { clients: { ca: authority.ca, cert: first.cert, key: first.key } },
    flags: [
      `--cert-file=${server.cert}`,
      `--key-file=${server.key}`,
      `--trusted-ca-file=${authority.ca}`,
      '--client-cert-auth',
    ],
  });
  const tls = { caFile: authority.ca, certFile, keyFile };
  const client = connect({ endpoints: member.endpoint, tls, offlineMs: 1000 });
  try {
    await client.put('a', '1');
    use(strangers);
    await member.stop();
    await member.start();
    assert.equal((await failureOf(client.get('a')))['reason'], 'UNREACHABLE');
    use(second);
    assert.equal((await client.get('a', { timeoutMs: 20_000 }).catch(() => client.get('a')))?.value, '1');
    const careless = connect({ endpoints: member.endpoint, offlineMs: 500 });
    assert.equal((await failureOf(careless.get('a')))['reason'], 'UNREACHABLE');
    careless.close();
  } finally {
    client.close();
    await member.stop('SIGKILL');
    removeDir(member.dataDir);
  }
});

test('endpoints by DNS', async () => {
  const server = await ScriptedServer.start();
  const records = [{ host: 'localhost', port: server.port }];
  const dns = await DnsServer.serve((name) =>
    name === '_etcd-client._tcp.example.test' ? records : undefined,
  );
  const servers = [dns.address];
  const client = connect({ discovery: { domain: 'example.test', servers } });
  const lost = connect({ discovery: { domain: 'example.test', name: 'other', servers }, offlineMs: 300 });
  try {
    assert.deepEqual(client.endpoints, []);
    await client.put('a', '1');
    assert.deepEqual(client.endpoints, [`localhost:${server.port}`]);
    const error = await failureOf(lost.put('a', '1'));
    assert.match(error.message, /no such host/);
  } finally {
    client.close();
    lost.close();
    server.close();
    dns.close();
  }
});

test('either endpoints or discovery', () => {
  assert.throws(() => connect({ endpoints: 'a:1', discovery: 'example.test' }), {
    reason: 'INVALID_ARGUMENT',
  });
});

test('a span for each request, whose context goes to the server', async () => {
  const spans: Record<string, unknown>[] = [];
  const api: OpenTelemetryApi = {
    context: { active: () => ({}) },
    propagation: {
      inject: (_context, carrier) => void (carrier['traceparent'] = `00-${'a'.repeat(32)}-1-01`),
    },
    trace: {
      setSpan: (context) => context,
      getTracer: () => ({
        startSpan(name, { kind, attributes }) {
          const span: Record<string, unknown> = { name, kind, ...attributes };
          return {
            isRecording: () => true,
            spanContext: () => ({ traceId: 'a'.repeat(32) }),
            setAttribute: (key, value) => (span[key] = value),
            setStatus: (status) => (span['status'] = status),
            end: () => void spans.push(span),
          };
        },
      }),
    },
  };
  const server = await ScriptedServer.start(['answer', { code: 3, message: 'no' }]);
  const client = connect({ endpoints: server.endpoint, openTelemetry: api });
  await client.put('a', '1');
  await failureOf(client.get('a'));
  client.close();
  server.close();
  const common = {
    kind: 2,
    'rpc.system': 'grpc',
    'rpc.service': 'etcdserverpb.KV',
    'server.address': server.endpoint,
  };
  assert.deepEqual(spans, [
    { ...common, name: 'etcdserverpb.KV/Put', 'rpc.method': 'Put', 'rpc.grpc.status_code': 0 },
    {
      ...common,
      name: 'etcdserverpb.KV/Range',
      'rpc.method': 'Range',
      'rpc.grpc.status_code': 3,
      status: { code: 2, message: 'no' },
    },
  ]);
  assert.equal(server.metadata.filter((line) => line.startsWith('traceparent: 00-aaaa')).length, 2);
});

/** A schema as the libraries make them: numbers may come as text. */
function numbers(isAsync: boolean): StandardSchema<number | string, number> {
  const validate = (value: unknown) => {
    const number = Number(value);
    return Number.isNaN(number) ? { issues: [{ message: 'not a number', path: ['n'] }] } : { value: number };
  };
  return {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => (isAsync ? Promise.resolve(validate(value)) : validate(value)),
    },
  };
}

for (const isAsync of [false, true]) {
  test(`${isAsync ? 'an asynchronous' : 'a synchronous'} schema checks written and read values`, async () => {
    const codec = fromSchema(numbers(isAsync));
    assert.equal(await codec.encode('5'), '"5"');
    assert.equal(await codec.decode(new TextEncoder().encode('"5"')), 5);
    const failure = await failureOf(Promise.resolve().then(() => codec.encode('x')));
    assert.equal(failure.message, 'n: not a number');
    await failureOf(Promise.resolve().then(() => codec.decode(new TextEncoder().encode('"x"'))));
  });
}
