/** The clusters of one row: on loopback, behind relays, or in network namespaces. */
import { join } from 'node:path';
import { call, type LoadConnection, STATUS } from '../../src/clients/bench/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { Network } from '../../tests/faults/netns/network.ts';
import {
  ClusterProcess,
  eventually,
  freePort,
  type MemberProcess,
  type Program,
  removeDir,
  TcpRelay,
  TestAuthority,
  type TlsAccess,
  tempDir,
  type Valves,
} from '../../tests/support/harness/index.ts';

export interface Entrant {
  readonly program: Program;
  readonly path: string;
  readonly rounds: number;
}

export interface Layout {
  readonly members: number;
  /** For peers and clients, both with client certificates. */
  readonly tls: boolean;
}

export interface Wiring {
  /** Each member gets a network namespace, so that its links can be cut. */
  readonly hasNamespaces?: boolean;
  /** Each peer port is behind a relay with these valves. */
  readonly valves?: () => Valves;
}

export interface Roles {
  readonly leader: MemberProcess;
  readonly followers: readonly MemberProcess[];
  readonly term: number;
}

/** What the clusters of a row share. */
interface Site {
  readonly size: number;
  readonly wiring: Wiring;
  readonly network: Network | undefined;
  readonly tls: Required<TlsAccess> | undefined;
}

const SETTLE_TIMEOUT_MS = 30_000;

export class Testbed {
  readonly entrant: Entrant;
  readonly members: MemberProcess[] = [];
  readonly relays: TcpRelay[] = [];
  readonly #site: Site;
  /** The node of the network at which the first member runs. */
  readonly #firstNode: number;
  readonly #folder = tempDir('failover');
  readonly #repairs: (() => void | Promise<void>)[] = [];

  constructor(entrant: Entrant, site: Site, firstNode: number) {
    this.entrant = entrant;
    this.#site = site;
    this.#firstNode = firstNode;
  }

  get tls(): Required<TlsAccess> | undefined {
    return this.#site.tls;
  }

  /** Picks ports and opens relays, but starts no member. */
  async prepare(): Promise<void> {
    const { size, network, tls, wiring } = this.#site;
    const { members } = await ClusterProcess.prepare(this.entrant.program, {
      size,
      path: this.entrant.path,
      ...(tls !== undefined && { tls: { clients: tls, peers: true }, flags: tlsFlags(tls) }),
      optionsOf: (name, i) => ({
        host: network?.address(this.#firstNode + i) ?? '127.0.0.1',
        launcher: network?.launcher(this.#firstNode + i) ?? [],
        dataDir: join(this.#folder, name),
        logFile: join(this.#folder, `${name}.log`),
      }),
    });
    this.members.push(...members);
    if (wiring.valves === undefined) return;
    for (const member of members) {
      const hiddenPort = await freePort();
      member.addFlags(`--listen-peer-urls=${tls === undefined ? 'http' : 'https'}://127.0.0.1:${hiddenPort}`);
      this.relays.push(await TcpRelay.open(hiddenPort, { port: member.peerPort, valves: wiring.valves }));
    }
  }

  connect(member: MemberProcess): Promise<LoadConnection> {
    const [host] = member.endpoint.split(':') as [string];
    const { tls } = this;
    const files = tls && { caFile: tls.ca, certFile: tls.cert, keyFile: tls.key, skipVerify: false };
    return connectForLoad({ host, port: member.clientPort }, files);
  }

  /** Waits until all running members are in the same term and one of them leads. */
  roles(): Promise<Roles> {
    return eventually(async () => {
      const running = this.members.filter((member) => member.isRunning);
      const statuses = await Promise.all(
        running.map(async (member) => {
          const connection = await this.connect(member);
          return call(connection, STATUS, {}).finally(() => connection.close());
        }),
      );
      const leader = running[statuses.findIndex((status) => status.leader === status.header?.memberId)];
      const [term, ...otherTerms] = new Set(statuses.map((status) => Number(status.raftTerm)));
      if (leader === undefined || otherTerms.length > 0) throw new Error('the members agree on no leader');
      return { leader, followers: running.filter((member) => member !== leader), term: term! };
    }, SETTLE_TIMEOUT_MS);
  }

  /** Drops all packets between the two until the next repair. */
  cut(a: MemberProcess, b: MemberProcess): void {
    this.cutOneWay(a, b);
    this.cutOneWay(b, a);
  }

  cutOneWay(sender: MemberProcess, receiver: MemberProcess): void {
    const network = this.#site.network!;
    const [from, to] = [sender, receiver].map((member) => this.#firstNode + this.members.indexOf(member));
    network.cut(from!, to!);
    this.onRepair(() => network.healBoth(from!, to!));
  }

  /** Registers what undoes a fault. */
  onRepair(repair: () => void | Promise<void>): void {
    this.#repairs.push(repair);
  }

  /** Undoes the faults, starts the members that are down, and waits until all are healthy. */
  async repair(): Promise<void> {
    for (const repair of this.#repairs.splice(0)) await repair();
    for (const member of this.members) if (!member.isRunning) member.spawn();
    for (const member of this.members) await member.waitReady();
  }

  async close(): Promise<void> {
    // A process that strace holds cannot end, so the faults are undone first.
    for (const repair of this.#repairs.splice(0)) await repair();
    await Promise.all(this.members.filter((member) => member.isRunning).map((member) => member.kill9()));
    for (const relay of this.relays) relay.close();
    removeDir(this.#folder);
  }
}

function tlsFlags({ ca, cert, key }: Required<TlsAccess>): string[] {
  return ['', 'peer-'].flatMap((side) => [
    `--${side}client-cert-auth`,
    `--${side}trusted-ca-file=${ca}`,
    `--${side}cert-file=${cert}`,
    `--${side}key-file=${key}`,
  ]);
}

async function issueCertificate(network: Network | undefined): Promise<Required<TlsAccess>> {
  const authority = await TestAuthority.make('failover');
  const nodes = Array.from({ length: network?.size ?? 0 }, (_, node) => network!.address(node));
  const { cert, key } = await authority.issue({ hosts: ['127.0.0.1', ...nodes] });
  return { ca: authority.ca, cert, key };
}

/** Starts a new cluster of each program, hands them to `use` and removes them. */
export async function withTestbeds(
  entrants: readonly Entrant[],
  { members: size, tls }: Layout,
  wiring: Wiring,
  use: (testbeds: readonly Testbed[]) => Promise<void>,
): Promise<void> {
  const network = wiring.hasNamespaces ? new Network(size * entrants.length) : undefined;
  const site = { size, wiring, network, tls: tls ? await issueCertificate(network) : undefined };
  const testbeds = entrants.map((entrant, i) => new Testbed(entrant, site, i * size));
  try {
    for (const testbed of testbeds) await testbed.prepare();
    await Promise.all(testbeds.map((testbed) => testbed.repair()));
    await use(testbeds);
  } finally {
    await Promise.all(testbeds.map((testbed) => testbed.close()));
    network?.close();
  }
}
