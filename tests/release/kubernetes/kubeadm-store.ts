/** Moves the store of Kubernetes itself from etcd to Quoin and back, by the edits that docs/guides/kubeadm.md describes. */
import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { eventually, httpGet, REPOSITORY_ROOT } from '../../support/harness/index.ts';
import { apply, kubectl, SLOWLY } from './commands.ts';
import { REAL_ETCD_IMAGE, STAND_IN_IMAGE } from './images.ts';

const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

/** Writes the manifest, and checks that the new server has the last write of the old one. */
async function switchTo(server: 'quoin' | 'etcd', manifest: string): Promise<void> {
  const name = `before-${server}`;
  await apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  writeFileSync('/etc/kubernetes/next.yaml', manifest);
  renameSync('/etc/kubernetes/next.yaml', MANIFEST);
  await eventually(async () => {
    assert.equal((await httpGet('http://127.0.0.1:2381/readyz')).status, 200);
    const { body } = await httpGet('http://127.0.0.1:2381/metrics');
    assert.equal(body.includes('nodejs_') ? 'quoin' : 'etcd', server);
  }, SLOWLY);
  // A change goes to the store, whereas a read might come from a cache.
  await eventually(() => kubectl('label', '--overwrite', `configmap/${name}`, 'seen=yes'), SLOWLY);
}

export function moveStoreToQuoin(): Promise<void> {
  return switchTo('quoin', readFileSync(MANIFEST, 'utf8').replace(REAL_ETCD_IMAGE, STAND_IN_IMAGE));
}

export function moveStoreBack(): Promise<void> {
  const manual = readFileSync(`${REPOSITORY_ROOT}/docs/guides/kubeadm.md`, 'utf8');
  const { initContainers } = parse(/```yaml\n( *initContainers:[^`]*)```/.exec(manual)![1]);
  const pod = parse(readFileSync(MANIFEST, 'utf8').replace(STAND_IN_IMAGE, REAL_ETCD_IMAGE));
  return switchTo('etcd', stringify({ ...pod, spec: { ...pod.spec, initContainers } }));
}
