/** A real kube-apiserver traces its requests into Quoin. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  eventually,
  findInPath,
  freePort,
  httpGet,
  MemberProcess,
  skipUnless,
  TestAuthority,
  tempDir,
  tlsOptions,
} from '../../support/harness/index.ts';
import { Collector, type Span } from './collector.ts';

const program = findInPath('kube-apiserver');
const skip = skipUnless(program !== undefined, 'kube-apiserver is not in the PATH');
const TRACE_ID = '12'.repeat(16);

test("Quoin's spans are descendants of the API server's", { skip }, async (t) => {
  const collector = await Collector.start();
  t.after(() => collector.close());
  const member = await MemberProcess.launch('quoin', { flags: collector.flags });
  t.after(() => member.kill9());
  const authority = await TestAuthority.make('kubernetes');
  const access = { ca: authority.ca, ...(await authority.issue({ subject: 'O=system:masters, CN=admin' })) };
  const [folder, port] = [tempDir('api-server'), await freePort()];
  const tracing = {
    apiVersion: 'apiserver.config.k8s.io/v1beta1',
    kind: 'TracingConfiguration',
    endpoint: collector.address,
  };
  writeFileSync(join(folder, 'tracing.json'), JSON.stringify(tracing));
  const options = {
    'bind-address': '127.0.0.1',
    'advertise-address': '192.0.2.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': folder,
    'client-ca-file': access.ca,
    'etcd-servers': member.clientUrl,
    'service-account-issuer': 'https://kubernetes.default.svc',
    'service-account-key-file': access.cert,
    'service-account-signing-key-file': access.key,
    'service-cluster-ip-range': '10.96.0.0/16',
    'tls-cert-file': access.cert,
    'tls-private-key-file': access.key,
    'tracing-config-file': join(folder, 'tracing.json'),
  };
  const apiServer = spawn(
    program!,
    Object.entries(options).map(([name, value]) => `--${name}=${value}`),
    { stdio: 'ignore' },
  );
  t.after(() => apiServer.kill('SIGKILL'));
  const url = `https://127.0.0.1:${port}/api/v1/namespaces/default`;
  await eventually(async () => assert.equal((await httpGet(url, 5000, access)).status, 200), 180_000);

  const headers = { 'content-type': 'application/json', traceparent: `00-${TRACE_ID}-${'34'.repeat(8)}-01` };
  const status = await new Promise((resolve, reject) =>
    request(
      `${url}/configmaps`,
      { method: 'POST', headers, agent: false, ...tlsOptions(access) },
      (response) => resolve(response.resume().statusCode),
    )
      .on('error', reject)
      .end(JSON.stringify({ metadata: { name: 'traced' } })),
  );
  assert.equal(status, 201);

  const path = await eventually(() => {
    const spans = collector.spans.filter(({ traceId }) => traceId === TRACE_ID);
    const lineage = (span: Span | undefined): string[] =>
      span === undefined
        ? []
        : [
            ...lineage(spans.find(({ spanId }) => spanId === span.parentId)),
            `${span.resource['service.name']}: ${span.name}`,
          ];
    const txn = spans.find(
      ({ attributes }) => attributes['success_first_key'] === '/registry/configmaps/default/traced',
    );
    const names = lineage(spans.find(({ name, parentId }) => name !== 'read' && parentId === txn?.spanId));
    assert.match(names[0] ?? '', /^apiserver: POST/);
    return names;
  });
  t.diagnostic(path.join(' > '));
  assert.deepEqual(path.slice(-4, -1), [
    'apiserver: etcdserverpb.KV/Txn',
    'etcd: etcdserverpb.KV/Txn',
    'etcd: txn',
  ]);
});
