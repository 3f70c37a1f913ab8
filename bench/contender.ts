/** A cluster of one program under measurement: real etcd or Quoin, started alike with etcd's flags. */
import { join } from 'node:path';
import { call, type LoadConnection, STATUS } from '../src/bench/index.js';
import { connectForLoad } from '../src/cmd/bench-connect.js';
import { freePort, MemberProcess, tempDir } from '../tests/harness/index.js';

/** A member with a large database may need long to stop. */
const STOP_TIMEOUT_MS = 600_000;

export class Contender {
  readonly label: string;
  /** Milliseconds from the start of the processes to the first healthy answer of all members. */
  readyMs = 0;
  readonly #members: readonly MemberProcess[];
  #leader: MemberProcess | undefined;

  private constructor(label: string, members: readonly MemberProcess[]) {
    this.label = label;
    this.#members = members;
  }

  static async launch(
    label: string,
    program: string,
    memberCount: number,
    flags: readonly string[] = [],
  ): Promise<Contender> {
    const peerPorts: number[] = [];
    for (let i = 0; i < memberCount; i++) peerPorts.push(await freePort());
    const initialCluster = peerPorts.map((port, i) => `m${i + 1}=http://127.0.0.1:${port}`).join(',');
    const members: MemberProcess[] = [];
    for (const [i, peerPort] of peerPorts.entries()) {
      const folder = tempDir(`versus-${label}`);
      const files = { dataDir: join(folder, 'member.etcd'), logFile: join(folder, 'server.log') };
      const options = { ...files, path: program, name: `m${i + 1}`, peerPort, initialCluster, flags };
      members.push(await MemberProcess.prepare(label === 'etcd' ? 'etcd' : 'quoin', options));
    }
    const contender = new Contender(label, members);
    await contender.start();
    return contender;
  }

  /** Starts all members (again, on their data) and waits until they serve and know their leader. */
  async start(): Promise<void> {
    const beganMs = performance.now();
    for (const member of this.#members) member.spawn();
    for (const member of this.#members) await member.waitReady();
    this.readyMs = performance.now() - beganMs;
    this.#leader = await this.#findLeader();
  }

  /** `host:port` of the leader's client listener. */
  get leaderEndpoint(): string {
    return `127.0.0.1:${this.#leader!.clientPort}`;
  }

  get pids(): readonly number[] {
    return this.#members.map((member) => member.pid);
  }

  connect(): Promise<LoadConnection> {
    return connectForLoad({ host: '127.0.0.1', port: this.#leader!.clientPort });
  }

  /** A connection to each member. */
  connectToAll(): Promise<LoadConnection[]> {
    return Promise.all(
      this.#members.map(({ clientPort }) => connectForLoad({ host: '127.0.0.1', port: clientPort })),
    );
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await Promise.all(this.#members.map((member) => member.stop(signal, STOP_TIMEOUT_MS)));
  }

  async #findLeader(): Promise<MemberProcess> {
    for (const member of this.#members) {
      const connection = await connectForLoad({ host: '127.0.0.1', port: member.clientPort });
      const status = await call(connection, STATUS, {});
      connection.close();
      if (status.leader === status.header?.memberId) return member;
    }
    throw new Error(`${this.label}: no member says that it leads`);
  }
}
