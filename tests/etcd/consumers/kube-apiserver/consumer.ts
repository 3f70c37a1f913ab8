/** Kubernetes' API server under steady churn. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Consumer, Installed } from '../consumer.ts';
import { fromConda, tool } from '../install.ts';
import type { Stage } from '../stage.ts';
import { ApiServer, type KubeList, StatusError } from './api-server.ts';
import { Churn, type Resource } from './churn.ts';

const VERSION = '1.34.3';

/** Events bypass the watch cache, and are attached to etcd's leases. */
const EVENTS: Resource = {
  path: '/api/v1/namespaces/default/events',
  names: 300,
  content: (serial) => ({
    involvedObject: { kind: 'Pod', namespace: 'default', name: 'pod' },
    count: serial + 1,
    message: 'x'.repeat(700),
  }),
};
const CONFIG_MAPS: Resource = {
  path: '/api/v1/namespaces/default/configmaps',
  names: 150,
  content: (serial) => ({ data: { serial: `${serial}` } }),
};
/** What kubelets and leader elections renew. */
const LEASES: Resource = {
  path: '/apis/coordination.k8s.io/v1/namespaces/default/leases',
  names: 5,
  content: (serial) => ({ spec: { holderIdentity: 'node', leaseTransitions: serial } }),
};

/** What each fault can cause with etcd too. At other times, every request must succeed. */
const EXCUSED = {
  none: /(?!)/,
  kill: /etcdserver: (leader changed|request timed out|no leader)|code = Unavailable|: (429|410) /,
  compaction: /: 410 |PrevKv=nil/,
  // An event is gone between its reading and its writing, or a new one gets the revoked lease.
  lostLease: /\/events.*(: 40[49] |requested lease not found)/,
};

async function expectCompacted(server: ApiServer, { metadata }: KubeList): Promise<void> {
  const isGone = (error: unknown): boolean => error instanceof StatusError && error.code === 410;
  await assert.rejects(server.call('GET', `${EVENTS.path}?limit=1&continue=${metadata.continue}`), isGone);
  const late = server.watch(EVENTS.path, Number(metadata.resourceVersion), AbortSignal.timeout(60_000));
  await assert.rejects(late.next(), isGone);
}

async function play(stage: Stage, program: string): Promise<void> {
  const server = await ApiServer.start(stage, program, [`--etcd-servers=${stage.urls.join()}`]);
  let excused = EXCUSED.none;
  const failures: Error[] = [];
  const onError = (error: Error): void => {
    if (!(error instanceof StatusError && excused.test(error.message))) failures.push(error);
  };
  const churns = [EVENTS, CONFIG_MAPS, LEASES].map((resource) => new Churn(server, resource, onError));
  const check = (): void => assert.ifError(failures[0]);
  const progress = () => Promise.all(churns.map((each) => each.progress(check)));
  const during = async (allowed: RegExp, fault: () => Promise<unknown>): Promise<void> => {
    excused = allowed;
    await fault();
    await progress();
    excused = EXCUSED.none;
    await progress();
  };
  stage.after(() => Promise.all(churns.map((each) => each.stop())));
  for (const each of churns) await each.start();
  await progress();
  const early = await server.call<KubeList>('GET', `${EVENTS.path}?limit=1`);

  await during(EXCUSED.kill, () => stage.killLeader(progress));
  assert.equal(churns[0]!.relists, 0, 'the watch of events could not continue');
  await during(EXCUSED.compaction, () => stage.compact());
  await expectCompacted(server, early);
  await server.call('POST', EVENTS.path, { metadata: { name: 'leased' }, ...EVENTS.content(0) });
  await during(EXCUSED.lostLease, () => stage.revokeLeases('/registry/events/default/leased'));
  assert.ok(churns[0]!.deleted.includes('leased'), 'the watch has not seen the end of the lease');
  for (const each of churns) each.verify();
}

export async function scenariosOf(program: string): Promise<Installed> {
  const title = 'lists and watches agree under churn, through a killed leader, a compaction and a lost lease';
  return {
    version: (await tool(program, ['--version'])).replace(/^Kubernetes v/, ''),
    scenarios: [{ title, play: (stage) => play(stage, program) }],
  };
}

export const KUBE_APISERVER: Consumer = {
  name: 'kube-apiserver',
  control: '3.7',
  async install(isLatest) {
    const folder = await fromConda('kubernetes-server', isLatest ? undefined : VERSION);
    return scenariosOf(join(folder, 'kube-apiserver'));
  },
};
