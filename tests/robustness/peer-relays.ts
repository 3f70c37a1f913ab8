/**
 * Partitions on loopback, without root: a relay listens at each member's peer URL and passes bytes on to where the member
 * really listens. On a way that is cut, bytes and the end of the connection wait until it heals, as they do in TCP.
 *
 * Who has dialled is read from `X-PeerURLs`, which comes with all of raft's messages in etcd's protocol. So it takes plain
 * text, and questions without that header (versions, probes, leases) are not cut; `tests/netns` cuts everything.
 */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { freePort, type MemberProcess } from '../harness/index.js';

const CALLER = /\r\nx-peerurls: http:\/\/127\.0\.0\.1:(\d+)\r\n/i;
/** Enough for that header, should it come in two pieces. */
const OVERLAP_CHARS = 64;

export class PeerRelays {
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  /** `from>to`, by peer ports. */
  readonly #cuts = new Set<string>();
  /** What has come on ways that are cut, in order. */
  readonly #held: (() => void)[] = [];

  /** Before the member's first start. */
  async standBefore(member: MemberProcess): Promise<void> {
    const port = await freePort();
    member.addFlags(`--listen-peer-urls=http://127.0.0.1:${port}`);
    const server = createServer({ noDelay: true }, (near) => this.#join(near, member.peerPort, port));
    this.#servers.push(server);
    await once(server.listen(member.peerPort, '127.0.0.1'), 'listening');
  }

  /** Cuts one direction, whichever of the two has dialled. */
  cut(from: MemberProcess, to: MemberProcess): void {
    this.#cuts.add(`${from.peerPort}>${to.peerPort}`);
  }

  heal(): void {
    this.#cuts.clear();
    for (const deliver of this.#held.splice(0)) deliver();
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(near: Socket, callee: number, port: number): void {
    const far = connect({ port, host: '127.0.0.1', noDelay: true });
    let caller: string | undefined;
    let seen = '';
    near.on('data', (chunk: Buffer) => {
      if (caller !== undefined) return;
      seen = seen.slice(-OVERLAP_CHARS) + chunk.toString('latin1');
      caller = CALLER.exec(seen)?.[1];
    });
    this.#pass(near, far, () => `${caller}>${callee}`);
    this.#pass(far, near, () => `${callee}>${caller}`);
  }

  #pass(from: Socket, to: Socket, way: () => string): void {
    const whenWhole = (deliver: () => void): void => {
      if (this.#cuts.has(way())) this.#held.push(deliver);
      else deliver();
    };
    this.#sockets.add(from);
    from.on('data', (chunk: Buffer) => {
      from.pause();
      whenWhole(() => to.write(chunk, () => from.resume()));
    });
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      whenWhole(() => to.destroySoon());
    });
  }
}
