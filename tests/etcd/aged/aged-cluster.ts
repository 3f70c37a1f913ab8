/** The members of one history, what its clients were told, and the steps that were taken. */

import type { Prng } from '../../../src/base/stdx/index.ts';
import type { CallOptions, TestClient } from '../../support/harness/clients/client.ts';
import { eventually, httpGet, type Program } from '../../support/harness/index.ts';
import { AgedMember } from './aged-member.ts';
import type { Release } from './releases.ts';

export type Request<R> = (client: TestClient, options: CallOptions) => Promise<R>;

const CALL_MS = 3000;

export class AgedCluster {
  readonly prng: Prng;
  release: Release;
  members: AgedMember[] = [];
  /** The acknowledged writes that nothing deletes. */
  readonly ledger = new Map<string, string>();
  readonly steps: string[] = [];
  isAuthEnabled = false;
  isUnderAlarm = false;
  /** True if members were restarted under the present alarm. */
  restartedUnderAlarm = false;
  readonly #flags: string[];
  readonly #tokens = new Map<string, string>();
  #namesGiven = 0;

  constructor(prng: Prng, release: Release, flags: readonly string[] = []) {
    this.prng = prng;
    this.release = release;
    // With a small count, new members get a snapshot. With the default they replay the whole log.
    const snapshotCount = prng.pick([15, 60, 100_000]);
    this.#flags = [
      `--snapshot-count=${snapshotCount}`,
      '--strict-reconfig-check=false',
      '--heartbeat-interval=70',
      '--election-timeout=700',
      '--bcrypt-cost=4',
      '--pre-vote',
      ...flags,
    ];
    this.note(`etcd ${release.version}, --snapshot-count=${snapshotCount}`);
  }

  note(step: string): void {
    this.steps.push(step);
  }

  get voters(): AgedMember[] {
    return this.members.filter(({ isLearner }) => !isLearner);
  }

  /** The voters that run. */
  get serving(): AgedMember[] {
    return this.voters.filter(({ isRunning }) => isRunning);
  }

  get initialCluster(): string {
    return this.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
  }

  async newMember(program: Program = 'etcd'): Promise<AgedMember> {
    const member = await AgedMember.create(`m${++this.#namesGiven}`, this.release);
    member.program = program;
    this.members.push(member);
    return member;
  }

  async start(members: readonly AgedMember[], ...flags: string[]): Promise<void> {
    this.#tokens.clear();
    this.restartedUnderAlarm ||= this.isUnderAlarm;
    for (const member of members) await member.spawn([...this.#flags, ...flags]);
    for (const member of members) await member.untilReady();
  }

  /** Starts the members of a new or restored cluster, and learns their ids. */
  async startFounders(): Promise<void> {
    for (const member of this.members) member.initialCluster = this.initialCluster;
    await this.start(this.members);
    const { members } = await this.asRoot((client, options) => client.cluster.memberList({}, options));
    for (const member of this.members) {
      member.id = members.find(({ peerUrls }) => peerUrls.includes(member.peerUrl))!.id;
    }
    await this.untilVersionAgreed();
  }

  untilVersionAgreed(): Promise<void> {
    return eventually(async () => {
      for (const { peerUrl } of this.serving) {
        const { body } = await httpGet(`${peerUrl}/version`);
        if (!body.includes(`"etcdcluster":"3.${this.release.minor}.`))
          throw new Error(`the version is ${body}`);
      }
    });
  }

  /** One attempt, in the name of `user` if auth is on. */
  async attempt<R>(member: AgedMember, user: string, request: Request<R>): Promise<R> {
    const key = `${member.name} ${user}`;
    try {
      if (!this.isAuthEnabled) return await request(member.client, { timeoutMs: CALL_MS });
      const login = () =>
        member.client.auth.authenticate({ name: user, password: user }, { timeoutMs: CALL_MS });
      const token = this.#tokens.get(key) ?? (await login()).token;
      this.#tokens.set(key, token);
      return await request(member.client, { timeoutMs: CALL_MS, metadata: { token } });
    } catch (error) {
      if (/invalid auth token|revision of auth store/.test((error as Error).message))
        this.#tokens.delete(key);
      throw error;
    }
  }

  /** Retries until the request succeeds, or fails with `isDone`: an attempt that timed out has taken effect. */
  asRoot<R>(request: Request<R>, member?: AgedMember, isDone?: RegExp): Promise<R> {
    let attempts = 0;
    return eventually(async () => {
      const { serving } = this;
      try {
        return await this.attempt(member ?? serving[attempts++ % serving.length]!, 'root', request);
      } catch (error) {
        if (isDone?.test((error as Error).message)) return undefined as R;
        throw error;
      }
    });
  }

  /** Waits until every voter that runs has applied all that is committed. */
  async settle(): Promise<void> {
    for (const member of this.serving) {
      await this.asRoot((client, options) => client.kv.range({ key: 'any' }, options), member);
    }
  }

  async lead(member: AgedMember): Promise<void> {
    await eventually(async () => {
      const { leader } = await this.asRoot(
        (client, options) => client.maintenance.status({}, options),
        member,
      );
      if (leader === member.id) return;
      const from = this.serving.find(({ id }) => id === leader)!;
      await this.attempt(from, 'root', (client, options) =>
        client.maintenance.moveLeader({ targetId: member.id }, options),
      );
    });
  }

  async drop(member: AgedMember): Promise<void> {
    this.members = this.members.filter((other) => other !== member);
    await member.discard();
  }

  /** The end of every member's log. */
  describe(): string {
    const parts = this.members.map(({ name, program, isRunning, process }) => {
      const lines = (process?.log ?? '').trim().split('\n').slice(-6);
      return `--- ${name} (${program}, ${isRunning ? 'running' : 'stopped'})\n${lines.map((line) => line.slice(0, 600)).join('\n')}`;
    });
    return parts.join('\n');
  }

  async close(): Promise<void> {
    for (const member of this.members) await this.drop(member);
  }
}
