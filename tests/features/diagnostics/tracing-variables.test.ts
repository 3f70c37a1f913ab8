/** OpenTelemetry's variables for TLS, headers and attributes. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { ServerCredentials } from '@grpc/grpc-js';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, MemberProcess, TestAuthority } from '../../support/harness/index.ts';
import { Collector } from './collector.ts';

async function tracePut(t: TestContext, env: Record<string, string>, credentials?: ServerCredentials) {
  const collector = await Collector.start(credentials);
  t.after(() => collector.close());
  const flags = [...collector.flags, '--distributed-tracing-sampling-rate=1000000'];
  const member = await MemberProcess.launch('quoin', { flags, env });
  t.after(() => member.kill9());
  await using client = connect(member.endpoint);
  await client.put('a', 'b');
  return { collector, member };
}

test('spans go by mutual TLS, and malformed headers and attributes are skipped', async (t) => {
  const authority = await TestAuthority.make('collectors');
  const { cert, key } = await authority.issue();
  const pair = { cert_chain: readFileSync(cert), private_key: readFileSync(key) };
  const env = {
    OTEL_EXPORTER_OTLP_CERTIFICATE: 'overridden',
    OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE: authority.ca,
    OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE: cert,
    OTEL_EXPORTER_OTLP_CLIENT_KEY: key,
    OTEL_EXPORTER_OTLP_HEADERS: 'other=hidden',
    OTEL_EXPORTER_OTLP_TRACES_HEADERS: 'bad key=hidden,token=a%20b==,bad=%zz',
    OTEL_RESOURCE_ATTRIBUTES: 'bad,site=north',
  };
  const { collector, member } = await tracePut(
    t,
    env,
    ServerCredentials.createSsl(readFileSync(authority.ca), [pair], true),
  );
  await eventually(() => collector.spans.length > 0);
  assert.deepEqual([collector.headers['token'], collector.spans[0]!.resource['site']], ['a b==', 'north']);
  assert.equal(collector.headers['other'], undefined);
  assert.equal(member.log.match(/skipped a malformed entry/g)?.length, 3);
  assert.doesNotMatch(member.log, /hidden/);
});

test("a collector's certificate must name its IP address", async (t) => {
  const authority = await TestAuthority.make('collectors');
  const { cert, key } = await authority.issue({ hosts: ['localhost'] });
  const pair = { cert_chain: readFileSync(cert), private_key: readFileSync(key) };
  const env = { OTEL_EXPORTER_OTLP_CERTIFICATE: authority.ca };
  const { collector, member } = await tracePut(t, env, ServerCredentials.createSsl(null, [pair]));
  await member.stop();
  assert.match(member.log, /failed to export traces.*127\.0\.0\.1 is not in the cert/);
  assert.deepEqual(collector.spans, []);
});

test('an address with https is refused, and nothing goes in plain text', async (t) => {
  const collector = await Collector.start();
  t.after(() => collector.close());
  const address = `--distributed-tracing-address=https://${collector.address}`;
  const flags = [...collector.flags, address, '--distributed-tracing-sampling-rate=1000000'];
  const member = await MemberProcess.launch('quoin', { flags });
  t.after(() => member.kill9());
  await using client = connect(member.endpoint);
  await client.put('a', 'b');
  await member.stop();
  assert.deepEqual(collector.spans, []);
  assert.match(member.log, /failed to set up distributed tracing.*OTEL_EXPORTER_OTLP_CERTIFICATE/);
});

test('a missing certificate is reported, and nothing goes in plain text', async (t) => {
  const { collector, member } = await tracePut(t, { OTEL_EXPORTER_OTLP_CERTIFICATE: 'missing.pem' });
  await member.stop();
  assert.match(member.log, /failed to set up distributed tracing.*OTEL_EXPORTER_OTLP_CERTIFICATE: ENOENT/);
  assert.deepEqual(collector.spans, []);
});

/** A proxy that notes its targets, and connects to none. */
async function startProxy(t: TestContext) {
  const targets: string[] = [];
  const server = createServer().on('connect', ({ url }, socket) => {
    targets.push(url!);
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { targets, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('a collector on loopback is reached without the proxy', async (t) => {
  const { targets, url } = await startProxy(t);
  const env = { https_proxy: url, http_proxy: url, grpc_proxy: url, no_proxy: '', NO_PROXY: '' };
  const { collector, member } = await tracePut(t, env);
  await member.stop();
  assert.deepEqual([targets, collector.spans.length > 0], [[], true]);
});

test('another collector is reached through HTTPS_PROXY', async (t) => {
  const { targets, url } = await startProxy(t);
  const flags = [
    '--enable-distributed-tracing',
    '--distributed-tracing-address=collector.invalid:4317',
    '--distributed-tracing-sampling-rate=1000000',
  ];
  const env = { HTTPS_PROXY: url, no_proxy: '', NO_PROXY: '' };
  const member = await MemberProcess.launch('quoin', { flags, env });
  t.after(() => member.kill9());
  await using client = connect(member.endpoint);
  await client.put('a', 'b');
  await eventually(() => targets.includes('collector.invalid:4317'));
});
