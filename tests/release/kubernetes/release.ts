/** A Helm release as its user sees it: pods, volumes, logs and a Service. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type Client, type ClientOptions, connect } from '../../../src/programs/exports/client.ts';
import { eventually, httpGet } from '../../support/harness/index.ts';
import { field, kubectl, namespace, SLOWLY } from './commands.ts';
import { volumeFolder } from './node.ts';

interface Pod {
  readonly metadata: { name: string; uid: string; deletionTimestamp?: string };
  readonly status: { containerStatuses?: { ready: boolean; restartCount: number }[] };
}

export class Release {
  /** The name of the StatefulSet and of the Service. */
  readonly name: string;
  options: Partial<Pick<ClientOptions, 'user' | 'tls' | 'endpoints'>> = {};

  constructor(name: string) {
    this.name = name;
  }

  get endpoint(): string {
    return `${this.name}.${namespace()}.svc.cluster.local:2379`;
  }

  hostOf(number: number): string {
    return `${this.name}-${number}.${this.name}-headless.${namespace()}.svc.cluster.local`;
  }

  /** Connects through the Service. */
  connect(options = this.options): Client {
    return connect({ endpoints: this.endpoint, timeoutMs: 5000, ...options });
  }

  async use<T>(act: (client: Client) => Promise<T>, options = this.options): Promise<T> {
    const client = this.connect(options);
    try {
      return await act(client);
    } finally {
      await client.close();
    }
  }

  async pods(): Promise<Pod[]> {
    const { items } = JSON.parse(await kubectl('get', 'pods', '-o', 'json')) as { items: Pod[] };
    return items.filter(({ metadata }) => new RegExp(`^${this.name}-\\d$`).test(metadata.name));
  }

  /** The body of a page on a member's metrics port. */
  async page(number: number, path: string): Promise<string> {
    return (await httpGet(`http://${this.hostOf(number)}:2381/${path}`, 30_000)).body;
  }

  async podIds(): Promise<string[]> {
    return (await this.pods()).map(({ metadata }) => metadata.uid);
  }

  async dataDirOf(number: number): Promise<string> {
    return join(volumeFolder(await field(`pvc/data-${this.name}-${number}`, '.spec.volumeName')), 'data');
  }

  async memberIds(): Promise<Map<string, bigint>> {
    const members = await eventually(() => this.use((client) => client.members.list()), SLOWLY);
    return new Map(members.map(({ name, id }) => [name, id]));
  }

  /** Waits until exactly `size` current pods are ready and are the cluster's voters. No container may have restarted. */
  async settle(size: number): Promise<void> {
    const names = Array.from({ length: size }, (_, number) => `${this.name}-${number}`);
    const pods = await eventually(async () => {
      const { metadata, status } = JSON.parse(await kubectl('get', `statefulset/${this.name}`, '-o', 'json'));
      assert.deepEqual([status.observedGeneration, status.updatedReplicas], [metadata.generation, size]);
      const found = await this.pods();
      const isReady = (pod: Pod): boolean =>
        pod.metadata.deletionTimestamp === undefined && pod.status.containerStatuses?.[0].ready === true;
      assert.deepEqual(
        found.map((pod) => isReady(pod) && pod.metadata.name),
        names,
      );
      const members = await this.use((client) => client.members.list());
      assert.deepEqual(members.map(({ name, isLearner }) => !isLearner && name).sort(), names);
      return found;
    }, SLOWLY);
    const restarted = pods.filter(({ status }) => status.containerStatuses![0].restartCount > 0);
    assert.deepEqual(
      restarted.map(({ metadata }) => metadata.name),
      [],
      'containers have restarted',
    );
  }

  /** Waits until all members have the same keys. */
  async agree(size: number): Promise<void> {
    const endpoints = Array.from({ length: size }, (_, number) => `${this.hostOf(number)}:2379`);
    const options = { ...this.options, endpoints };
    await eventually(
      () =>
        this.use(async (client) => {
          const revision = (await client.maintenance.status()).header!.revision;
          const hashes = await Promise.all(
            endpoints.map((endpoint) => client.maintenance.hash(revision, { endpoint })),
          );
          assert.equal(new Set(hashes.map(({ hash }) => hash)).size, 1);
        }, options),
      SLOWLY,
    );
  }
}
