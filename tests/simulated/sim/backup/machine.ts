/** A simulated machine whose member runs a backup. */
import type { LogSink } from '../../../../src/base/platform/index.ts';
import type { Member } from '../../../../src/member/server/index.ts';
import type { Death, SimHost } from '../../../../src/simulation/sim/index.ts';
import type { Volume } from '../../../../src/simulation/sim/memory-copies.ts';
import { Violation } from '../../../../src/simulation/sim/violation.ts';
import type { BackupCluster } from './cluster.ts';
import { type Notes, openUploader, type Uploader, verify } from './product.ts';
import type { ClockError, World } from './world.ts';

export interface Image {
  readonly volume: Volume;
  readonly notes: Notes;
}

const POLL_MS = 200;

export class Machine {
  readonly host: SimHost;
  readonly name: string;
  readonly #world: World;
  readonly #cluster: Pick<BackupCluster, 'history' | 'settings' | 'machines'>;
  #uploader: Uploader | undefined;
  #clockError: ClockError | undefined;
  /** The number of incidents that keep it down. */
  #holds = 0;
  #openedAt = 0;
  #uploadedAt = Number.NEGATIVE_INFINITY;
  notes: Notes = { lineage: {}, progress: undefined };
  lastPutAt = Number.NEGATIVE_INFINITY;

  constructor(world: World, cluster: BackupCluster, host: SimHost) {
    this.#world = world;
    this.#cluster = cluster;
    this.host = host;
    this.name = `${cluster.history.name}/${host.name}`;
    host.onUp = () => this.#uploader!.start();
    host.onDown = () => world.queue.after(world.prng.between(100, 1500), 'restart', () => this.start());
  }

  /** Undefined unless the member serves. */
  get uploader(): Uploader | undefined {
    return this.host.state === 'up' ? this.#uploader : undefined;
  }

  start(): void {
    const { host } = this;
    if (host.state === 'down' && !host.isAbsent && this.#holds === 0) host.start();
  }

  /** Ends the process, and starts the next one when `meanwhile` is done. */
  async restart(how: Death | 'stop', meanwhile?: () => unknown): Promise<void> {
    const { host } = this;
    this.#world.tell(this.name, `goes down: ${how}`);
    this.#holds++;
    if (how === 'stop') host.stop();
    else host.die(how);
    // The times are written without waiting for the disk.
    if (how === 'power-failure' && this.#world.prng.chance(0.3)) this.notes.progress = undefined;
    while (host.state !== 'down') await this.#world.sleep(POLL_MS);
    await meanwhile?.();
    this.#holds--;
    this.start();
  }

  image(): Image {
    return { volume: this.host.cloneVolume(), notes: { ...this.notes } };
  }

  /** Makes the wall clock wrong by this much, or right with 0. */
  setClock(offsetMs: number): void {
    const world = this.#world;
    const old = this.#clockError;
    if (offsetMs === (old?.offsetMs ?? 0)) return;
    world.tell(this.name, `has its clock ${offsetMs === 0 ? 'corrected' : `off by ${offsetMs} ms`}`);
    this.host.clock.jumpWallTime(offsetMs - (old?.offsetMs ?? 0));
    const isUnseen = this.uploader?.status.isUploader !== true;
    if (old !== undefined) {
      old.until = world.now;
      // Another member may have uploaded meanwhile, with the right time.
      const { machines } = this.#cluster;
      old.endsUnseen = isUnseen || machines.some((each) => each !== this && each.lastPutAt >= old.from);
      old.isFollowed = offsetMs !== 0;
    }
    this.#clockError =
      offsetMs === 0
        ? undefined
        : {
            machine: this,
            offsetMs,
            beginsUnseen: isUnseen,
            from: world.now,
            until: Number.POSITIVE_INFINITY,
          };
    if (this.#clockError !== undefined) world.clockErrors.push(this.#clockError);
  }

  /** Gives a member that has not started yet its backup. */
  open(member: Member): void {
    const world = this.#world;
    const { host } = this;
    const { life } = host;
    this.#openedAt = world.now;
    world.openedAt = world.now;
    this.#observe(member);
    const uploader = openUploader({
      member,
      store: world.bucket.connect({
        isAlive: () => host.life === life,
        onPut: (name, sentAt) => this.#notePut(name, host.life !== life && sentAt < world.openedAt),
        onDelete: (name) => this.#checkDelete(name),
      }),
      notes: this.notes,
      log: this.#log,
      random: host.random,
      settings: this.#cluster.settings,
      bufferBytes: world.plan.bufferBytes,
      findLeader: world.plan.asksLeader ? () => this.#findLeader(member) : undefined,
      askPeers: world.plan.asksLeader ? () => this.#askPeers() : undefined,
      history: () => host.report?.incarnation?.id,
      verify: (timeline) => this.#verify(timeline),
    });
    this.#uploader = uploader;
    // As in a server, the backup stops just before its member.
    const stop = member.stop.bind(member);
    member.stop = () => uploader.stop().then(stop);
  }

  /** A member has only one observer, which the model shares with the backup. */
  #observe(member: Member): void {
    const world = this.#world;
    const note = (): void => {
      try {
        world.model.reached(this.#cluster.history, member.machine.store, world.now);
      } catch (error) {
        world.fail(error as Error);
      }
    };
    const observe = member.observe.bind(member);
    member.observe = (observer) =>
      observe({
        applied(entry, revision) {
          note();
          observer.applied(entry, revision);
        },
      });
    note();
  }

  #notePut(name: string, isLate: boolean): void {
    const { writers, now } = this.#world;
    const { history } = this.#cluster;
    if (name.startsWith('timelines/') && this.#uploadedAt < this.#openedAt) history.resumedAt = now;
    if (!isLate && !name.startsWith('timelines/')) this.#uploadedAt = now;
    this.#world.hasLateWrite ||= isLate;
    this.lastPutAt = now;
    history.beganAt = Math.min(history.beganAt, now);
    history.lastPutAt = now;
    if (!writers.has(name)) writers.set(name, history);
  }

  #checkDelete(name: string): void {
    const writer = this.#world.writers.get(name)!;
    if (writer.founder === this.#cluster.history.founder) return;
    this.#world.fail(new Violation(`${this.name} has deleted ${name}, which ${writer.name} wrote`));
  }

  async #findLeader(member: Member): Promise<Uploader | undefined> {
    const { prng, bucket } = this.#world;
    await new Promise<void>((resolve) => this.host.later(prng.between(1, 20), 'question', resolve));
    if (prng.chance(2 * bucket.faults.failureChance)) return undefined;
    return this.#cluster.machines.find(({ host }) => host.memberId === member.leader)?.uploader;
  }

  async #askPeers(): Promise<string[]> {
    await new Promise<void>((resolve) => this.host.later(1, 'question', resolve));
    return this.#cluster.machines.flatMap((each) => (each === this ? [] : (each.uploader?.timeline ?? [])));
  }

  async #verify(timeline: string): Promise<readonly string[]> {
    const world = this.#world;
    await new Promise<void>((resolve) => this.host.later(1, 'verification', resolve));
    const damage = await verify(world.bucket.direct(), timeline);
    world.count('verifications');
    if (damage.length > 0 && !world.exempts('damage in a shared timeline', world.isContested(timeline)))
      world.fail(new Violation(`${this.name} finds damage that no fault has caused: ${damage}`));
    return damage;
  }

  readonly #log: LogSink = {
    log: (level, message, fields = {}) => {
      const world = this.#world;
      world.tell(this.name, `${level} ${message} ${JSON.stringify(fields)}`);
      if (message.startsWith('the backup has a gap')) world.count('gaps');
      // The uploader survives its own bugs, and logs where they are.
      if ('stacktrace' in fields) world.fail(new Violation(`the backup has a bug: ${fields['stacktrace']}`));
    },
  };
}
