/** Values that are left over, forgotten or unusual. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { runCommand, tempDir } from '../../support/harness/index.ts';
import { blocksOf } from '../kubernetes/manual.ts';
import { CHART, configOf, helm, render, renderChart, setOf } from './chart-support.ts';
import { skipWithout } from './release-files.ts';

/** Runs the README's restore as if pasted into a shell. An upgrade only renders, and kubectl prints its arguments. */
async function pasteRestore(leftOver: string): Promise<string> {
  const standIns = `
    exec 3>&1
    helm() { command helm template quoin "$CHART" --set=${leftOver} "\${@:5}"; }
    kubectl() { echo "kubectl $*" >&3; echo held; }`;
  const script = [
    standIns,
    blocksOf('Save a snapshot')[0],
    blocksOf('Recovery')[0],
    blocksOf('Restore a snapshot file')[1],
  ].join('\n');
  return (await runCommand('env', [`CHART=${CHART}`, 'bash', '-c', script], { timeoutMs: 120_000 })).stdout;
}

describe('the chart after a mistake', { skip: skipWithout('helm'), concurrency: 2 }, () => {
  test('a restore replaces the values of an earlier one', async () => {
    const output = await pasteRestore(
      'startFromSnapshot.enabled=true,startFromSnapshot.existingClaim=old,startFromSnapshot.snapshotFilename=old.db',
    );
    assert.match(output, /ETCD_RESTORE_FROM\s+value: "\/var\/lib\/quoin\/snapshot.db".*copies set-aside/s);
  });

  test('a restore whose upgrade fails leaves the data and the file', async () => {
    assert.doesNotMatch(await pasteRestore('typo=1'), /set-aside|delete/);
  });

  test('a root password without authentication causes a warning', async () => {
    const install = (...values: string[]): Promise<string> =>
      helm(['install', '--dry-run=client', '--kube-apiserver=http://127.0.0.1:1', 'db'], values);
    assert.match(await install('auth.rbac.create=false', 'auth.rbac.rootPassword=x'), /WARNING: The root/);
    assert.doesNotMatch(await install('auth.rbac.rootPassword=x'), /WARNING: The root/);
  });

  test('only a larger size replaces the StatefulSet', async () => {
    const chart = join(tempDir('chart'), 'quoin');
    cpSync(CHART, chart, { recursive: true });
    const hook = join(chart, 'templates/resize-hook.yaml');
    const claim = { metadata: { name: 'data' }, spec: { resources: { requests: { storage: '16Gi' } } } };
    const running = JSON.stringify({ spec: { volumeClaimTemplates: [claim] } });
    writeFileSync(hook, readFileSync(hook, 'utf8').replace(/lookup .*\$name/, `fromJson \`${running}\``));
    const resizes = async (...values: string[]): Promise<boolean> =>
      'Role/db-quoin-resize' in (await renderChart(chart, values));
    await assert.rejects(resizes(), /persistence.size is 8Gi, but the volumes have 16Gi/);
    assert.equal(await resizes('persistence.size=20Gi'), true);
    assert.equal(await resizes('persistence.size=20Gi,persistence.enabled=false'), false);
  });

  test('an upgrade of a release that has run forbids an empty cluster, unless one is meant', async () => {
    const stateOf = async (set: object, map: object, ...values: string[]): Promise<string | undefined> => {
      const chart = join(tempDir('chart'), 'quoin');
      cpSync(CHART, chart, { recursive: true });
      const file = join(chart, 'templates/recovery.yaml');
      const found = (object: object): string => `fromJson \`${JSON.stringify(object)}\``;
      const template = readFileSync(file, 'utf8');
      writeFileSync(
        file,
        template
          .replace(/lookup "apps.*\$name/, found(set))
          .replace(/lookup "v1".*"-recovery"\)/, found(map)),
      );
      const objects = await renderChart(chart, values);
      const { env } = setOf(objects).template.spec.containers[0];
      const { value, valueFrom } = env.find(
        ({ name }: { name: string }) => name === 'ETCD_INITIAL_CLUSTER_STATE',
      );
      return (
        value ?? objects[`ConfigMap/${valueFrom.configMapKeyRef.name}`].data[valueFrom.configMapKeyRef.key]
      );
    };
    const running = { status: { readyReplicas: 3 } };
    assert.equal(await stateOf({ status: {} }, {}), undefined);
    assert.equal(await stateOf(running, {}), 'existing');
    assert.equal(
      await stateOf({ status: {} }, { data: { 'initial-cluster-state': 'existing' } }),
      'existing',
    );
    assert.equal(await stateOf(running, {}, 'initialClusterState=new'), 'new');
    assert.equal(await stateOf(running, {}, 'restore.enabled=true,restore.from=/file'), undefined);
    assert.equal(await stateOf(running, {}, 'persistence.enabled=false'), undefined);
  });

  test('a restore keeps the revision only with a bump of 0', async () => {
    const bumpOf = async (...values: string[]) =>
      configOf(await render('restore.enabled=true,restore.from=/file', ...values)).restore!.bumpRevision;
    assert.equal(await bumpOf(), undefined);
    assert.equal(await bumpOf('restore.bumpRevision=0'), 0);
    assert.equal(await bumpOf('--set-json=restore.bumpRevision=2000000000'), 2e9);
  });

  test("braces in annotations are text, except on the claims of Bitnami's users", async () => {
    const text = '{{ .Release.Name }}';
    const values = ['persistence.annotations', 'podAnnotations', 'service.annotations']
      .map((name) => `${name}.note=a ${text}`)
      .join(',');
    const notes = async (name: string): Promise<string[]> => {
      const objects = await render(`${values},nameOverride=${name}`);
      const { volumeClaimTemplates, template } = objects[`StatefulSet/db-${name}`].spec;
      return [volumeClaimTemplates[0], template, objects[`Service/db-${name}`]].map(
        ({ metadata }) => metadata.annotations.note,
      );
    };
    assert.deepEqual(await notes('quoin'), [`a ${text}`, `a ${text}`, `a ${text}`]);
    assert.deepEqual(await notes('etcd'), ['a db', `a ${text}`, `a ${text}`]);
  });

  test('a budget of 0 is kept, and a short grace period leaves time to stop', async () => {
    const objects = await render('pdb.maxUnavailable=0,terminationGracePeriodSeconds=20');
    assert.equal(objects['PodDisruptionBudget/db-quoin'].spec.maxUnavailable, 0);
    assert.equal(JSON.parse(objects['ConfigMap/db-quoin-recovery'].data['settings.json']).lingerMs, 5000);
  });
});
