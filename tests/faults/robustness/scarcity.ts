/** Resources that a member can run out of, and the way there: by its clients, or by others on the machine. */
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  openSync,
  rmdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Prng } from '../../../src/base/stdx/index.ts';
import { AuthUserAddRequest, AuthUserChangePasswordRequest } from '../../../src/rpc/wire/index.ts';
import { encode, type MemberProcess, RawClient, runCommand, tempDir } from '../../support/harness/index.ts';
import { makeMemoryGroup } from '../../support/harness/memory-group.ts';

export interface Scarcity {
  readonly flags: readonly string[];
  /** Words before the program: what gives it its limits. */
  readonly launcher: readonly string[];
  readonly dataDir: string;
  /** The cause that the member's last line names if it ends; undefined: it must go on. */
  readonly fatal: RegExp | undefined;
  /** How the member may refuse writes meanwhile; undefined: it takes them all. */
  readonly refusal: RegExp | undefined;
  /** Uses the resource up. What it rejects with is a fault. */
  exhaust(member: MemberProcess, prng: Prng): Promise<void>;
  /** Gives it back. */
  relieve(): Promise<void>;
  /** After the last round. */
  close(): Promise<void>;
}

const NOTHING = async (): Promise<void> => {};

/** Runs the member with these commands of a shell before it. */
function after(commands: string): string[] {
  return ['sh', '-c', `${commands} && exec "$0" "$@"`];
}

const OPEN_FILES = 300;

/** More silent connections than there are descriptors, at both ports. */
function descriptors(): Scarcity {
  const sockets: Socket[] = [];
  return {
    flags: [],
    launcher: after(`ulimit -n ${OPEN_FILES}`),
    dataDir: tempDir('descriptors'),
    fatal: undefined,
    refusal: undefined,
    async exhaust(member) {
      for (let i = 0; i < 2 * OPEN_FILES; i++) {
        const socket = connect(i % 2 === 0 ? member.clientPort : member.peerPort, '127.0.0.1');
        socket.on('error', () => {});
        sockets.push(socket);
      }
    },
    async relieve() {
      for (const socket of sockets.splice(0)) socket.destroy();
    },
    close: NOTHING,
  };
}

const HASHES_AT_ONCE = 150;

/** Passwords are hashed in the pool of threads by which the log is written, too. */
function threads(): Scarcity {
  return {
    flags: ['--bcrypt-cost=8'],
    launcher: [],
    dataDir: tempDir('threads'),
    fatal: undefined,
    refusal: undefined,
    async exhaust(member) {
      const client = new RawClient(member.endpoint);
      const user = AuthUserAddRequest.toBytes({
        name: 'user',
        password: 'first',
        options: undefined,
        hashedPassword: '',
      });
      await client.unary('/etcdserverpb.Auth/UserAdd', user);
      const change = (i: number) =>
        client.unary(
          '/etcdserverpb.Auth/UserChangePassword',
          AuthUserChangePasswordRequest.toBytes({
            name: 'user',
            password: `password ${i}`,
            hashedPassword: '',
          }),
          {},
          120_000,
        );
      const responses = await Promise.all(Array.from({ length: HASHES_AT_ONCE }, (_, i) => change(i)));
      client.close();
      const failed = responses.find(({ code }) => code !== 0 && code !== 14);
      if (failed !== undefined) throw new Error(`a password fails: ${failed.code} ${failed.message}`);
    },
    relieve: NOTHING,
    close: NOTHING,
  };
}

const DISK_MIB = 160;

/** A small disk that others fill. Needs a mount namespace of its own, which takes the mount with it. */
async function disk(): Promise<Scarcity> {
  const mountPoint = tempDir('disk');
  const mounted = await runCommand('mount', ['-t', 'tmpfs', '-o', `size=${DISK_MIB}m`, 'tmpfs', mountPoint]);
  if (mounted.code !== 0) throw new Error(`no disk can be mounted: ${mounted.stderr}`);
  const filler = join(mountPoint, 'filler');
  const dataDir = join(mountPoint, 'data');
  mkdirSync(dataDir, { mode: 0o700 });
  return {
    flags: ['--snapshot-count=100'],
    launcher: [],
    dataDir,
    fatal: /no space left|ENOSPC/i,
    refusal: /: (4 |8 |14 )/,
    async exhaust(member, prng) {
      fill(filler);
      // Sometimes a little is left: what fails then is something else.
      if (prng.chance(0.5)) truncateSync(filler, Math.max(0, statSync(filler).size - 4096 * prng.below(100)));
      const client = new RawClient(member.endpoint);
      if (prng.chance(0.5))
        await client.unary('/etcdserverpb.Maintenance/Defragment', new Uint8Array(0), {}, 5000);
      client.close();
    },
    async relieve() {
      rmSync(filler, { force: true });
    },
    async close() {
      await runCommand('umount', ['-l', mountPoint]);
    },
  };
}

/** Writes until there is no room. */
function fill(path: string): void {
  const fd = openSync(path, 'a');
  const block = new Uint8Array(4096);
  try {
    for (;;) writeSync(fd, block);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  } finally {
    closeSync(fd);
  }
}

const MEMORY_MIB = 320;
const LARGE_PUTS = 200;
const LARGE_CLIENTS = 10;

/** A container with little memory, and clients that send large requests all at once. */
function memory(): Scarcity {
  const { path: group, launcher } = makeMemoryGroup(`quoin-exhaustion-${process.pid}`, MEMORY_MIB);
  return {
    flags: [],
    launcher,
    dataDir: tempDir('memory'),
    fatal: undefined,
    refusal: / etcdserver: too many requests$/,
    async exhaust(member) {
      const value = Buffer.alloc(1024 * 1024, 'x');
      const clients = Array.from({ length: LARGE_CLIENTS }, () => new RawClient(member.endpoint));
      // Replicated whole, but its condition does not hold: the history does not show it.
      const compare = [{ key: Buffer.from('never'), target: 0, version: 1 }];
      const success = [{ request_put: { key: Buffer.from('large'), value } }];
      const body = encode('TxnRequest', { compare, success });
      const put = (i: number) => clients[i % clients.length]!.unary('/etcdserverpb.KV/Txn', body, {}, 60_000);
      await Promise.all(Array.from({ length: LARGE_PUTS }, (_, i) => put(i)));
      for (const client of clients) client.close();
    },
    relieve: NOTHING,
    async close() {
      await runCommand('rmdir', [group]);
    },
  };
}

/** Why a member cannot be brought there on this machine; undefined if it can. */
export function whyNot(resource: Resource): string | undefined {
  if (process.platform !== 'linux') return 'limits are set as on Linux';
  if (resource === 'disk' && spawnSync('unshare', ['--mount', 'true']).status !== 0) {
    return 'a disk of its own takes root';
  }
  if (resource !== 'memory') return undefined;
  try {
    rmdirSync(makeMemoryGroup(`quoin-exhaustion-probe-${process.pid}`, MEMORY_MIB).path);
    return undefined;
  } catch (error) {
    return `no memory can be limited: ${(error as Error).message}`;
  }
}

export const SCARCITIES = { descriptors, threads, disk, memory } as const;
export type Resource = keyof typeof SCARCITIES;
