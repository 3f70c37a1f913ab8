/** A cluster for one test: etcd founds it, and the others join as learners and are promoted. */
import type { TestContext } from 'node:test';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  httpGet,
  type MemberProcess,
  type Program,
  skipWithoutServer,
} from '../../support/harness/index.ts';

export const skipWithoutBoth = skipWithoutServer('etcd') || skipWithoutServer('quoin');

/** Long, since a busy machine must not move the lead by itself. */
export const ELECTION_MS = 3000;

const FLAGS = [
  // Else each change of members waits until all have been connected for five seconds.
  '--strict-reconfig-check=false',
  `--election-timeout=${ELECTION_MS}`,
  '--bcrypt-cost=4',
];
const CHANNEL = { 'grpc.max_reconnect_backoff_ms': 200, 'grpc.initial_reconnect_backoff_ms': 20 };

export class MixedCluster {
  readonly processes: ClusterProcess;
  /** Of etcd 3.x, x. */
  minor = 0;
  /** Of removed members, too. */
  readonly #clients = new Map<MemberProcess, TestClient>();

  private constructor(processes: ClusterProcess) {
    this.processes = processes;
  }

  /** The members are the founder and the `joiners`, in this order; all end with the test. */
  static async launch(
    t: TestContext,
    joiners: readonly Program[],
    flags: readonly string[] = [],
  ): Promise<MixedCluster> {
    const cluster = new MixedCluster(
      await ClusterProcess.launch('etcd', { size: 1, flags: [...FLAGS, ...flags] }),
    );
    t.after(() => cluster.#close());
    const founder = cluster.members[0]!;
    cluster.#connect(founder);
    cluster.minor = await eventually(async () => {
      const { body } = await httpGet(`${founder.peerUrl}/version`);
      const agreed = /"etcdcluster":"3\.([1-9])/.exec(body);
      if (agreed === null) throw new Error(`the cluster has no version: ${body}`);
      return Number(agreed[1]);
    });
    for (const program of joiners) await cluster.join(program, founder);
    return cluster;
  }

  get members(): readonly MemberProcess[] {
    return this.processes.members;
  }

  /** The oldest member of a kind. */
  first(program: Program): MemberProcess {
    return this.members.find((member) => member.program === program)!;
  }

  at(member: MemberProcess): TestClient {
    return this.#clients.get(member)!;
  }

  async join(program: Program, via: MemberProcess, flags: readonly string[] = []): Promise<MemberProcess> {
    const others = this.processes.running;
    const member = await this.processes.add(via, { program, isLearner: true, flags });
    this.#connect(member);
    // A joiner ends if the one that it asks has not heard of it yet.
    for (const other of others)
      await eventually(() => this.at(other).cluster.memberList({ linearizable: true }));
    await member.start();
    await this.processes.promote(via, member);
    await this.untilServing(member);
    return member;
  }

  /** Until it has applied all that was committed, as a voter. */
  async untilServing(member: MemberProcess): Promise<void> {
    await eventually(() => this.at(member).kv.range({ key: 'any' }));
  }

  #connect(member: MemberProcess): void {
    this.#clients.set(member, connect(member.endpoint, { channel: CHANNEL }));
  }

  async #close(): Promise<void> {
    for (const [member, client] of this.#clients) {
      client.close();
      if (member.isRunning) await member.kill9();
    }
  }
}
