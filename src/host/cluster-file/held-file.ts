/** The cluster file of a running member. Its secrets follow the file on the disk, so a rotation needs no restart. */
import { readFile, stat } from 'node:fs/promises';
import type { LogSink } from '../../base/platform/index.ts';
import { excerptOf } from '../../base/stdx/index.ts';
import { IssuedSide } from '../node/tls/issued-side.ts';
import { issueTls } from './certificates.ts';
import { type ClusterFile, parseClusterFile } from './cluster-file.ts';
import { backupKeysOf, hasDropped, idOf, secretsOf } from './derived.ts';

const CHECK_MS = 1000;
/** A report travels in a header. */
const REPORTED_USERS_MAX = 10;

/** The path at which the peer port lists the users and their roles, for `quoin rotate`. */
export const USERS_PATH = '/quoin/users';

/** `quoin rotate drop` leaves root's old password in this file, beside the cluster file. */
export const formerPasswordPath = (path: string): string => `${path}.former-password`;

export function readFormerPassword(path: string): Promise<string | undefined> {
  return readFile(formerPasswordPath(path), 'utf8').then(
    (text) => text.trim() || undefined,
    () => undefined,
  );
}

interface Port {
  readonly port: 'server' | 'peer';
  readonly hosts: readonly string[];
  readonly side: IssuedSide;
}

const idsOf = ({ secret, nextSecret, formerSecret }: ClusterFile) => ({
  secret: idOf(secret),
  nextSecret: nextSecret && idOf(nextSecret),
  formerSecret: formerSecret && idOf(formerSecret),
});

export class HeldFile {
  readonly path: string;
  current: ClusterFile;
  backupKeys: readonly Buffer[];
  /** The IDs of the secrets. */
  ids: ReturnType<typeof idsOf>;
  /** Root's password from before the last rotation, if this host has taken part in one. */
  formerPassword: string | undefined;
  /** Which password root has since that rotation. Undefined until the member has looked. */
  rootPassword: 'former' | 'derived' | 'other' | undefined;
  /** True while the file on the disk has other secrets, which the member would take at its next start. */
  #isContradicted = false;
  readonly #ports = new Map<string, Port>();
  /** Issuing takes a while, and must not overlap with a change of the secrets. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(path: string, file: ClusterFile) {
    this.path = path;
    this.current = file;
    this.backupKeys = backupKeysOf(file);
    this.ids = idsOf(file);
  }

  /** What the member tells its peers and `quoin rotate`. */
  report() {
    const users = this.ids.formerSecret && this.#ports.get('server')?.side.namesOfOtherAuthority();
    const oldLogins = users ? users.slice(0, REPORTED_USERS_MAX).map(excerptOf) : undefined;
    return { ...this.ids, rootPassword: this.rootPassword, oldLogins, isContradicted: this.#isContradicted };
  }

  /** Resolves with the certificate of a port. The hosts of the first call count. */
  sideOf(port: Port['port'], hosts: readonly string[]): Promise<IssuedSide> {
    return this.#inTurn(async () => {
      if (!this.#ports.has(port))
        this.#ports.set(port, {
          port,
          hosts,
          side: new IssuedSide(await issueTls(this.current, port, hosts)),
        });
      return this.#ports.get(port)!.side;
    });
  }

  /** Follows the file until the returned function is called. */
  async follow(log: LogSink): Promise<() => void> {
    this.formerPassword = await readFormerPassword(this.path);
    let [isStopped, problem] = [false, ''];
    let bytes: Buffer | undefined;
    const check = async (): Promise<void> => {
      // A pipe can be read only once.
      if (!(await stat(this.path)).isFile()) return;
      const read = await readFile(this.path);
      if (problem !== '' || !bytes?.equals(read)) await this.#take(parseClusterFile(read, this.path), log);
      [bytes, problem] = [read, ''];
    };
    const warn = ({ message }: Error): void => {
      if (message !== problem) log.log('warn', 'keeping the secrets that the member has', { error: message });
      problem = message;
    };
    // The next check waits for this one, because the disk may hang.
    const timer = setTimeout(
      () =>
        void check()
          .catch(warn)
          .then(() => isStopped || timer.refresh()),
      CHECK_MS,
    ).unref();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  }

  async #take(read: ClusterFile, log: LogSink): Promise<void> {
    const { current } = this;
    const ids = idsOf(read);
    const secrets = secretsOf(read);
    this.#isContradicted =
      read.token !== current.token ||
      !secrets.some((each) => each.equals(current.secret)) ||
      secrets.some((each) => hasDropped(current, each));
    if (this.#isContradicted) {
      throw new Error(
        `${this.path} is no step of a rotation, but an older file or that of another cluster. Put the present file back before the member restarts`,
      );
    }
    if (JSON.stringify(ids) === JSON.stringify(this.ids)) return;
    const { secret, nextSecret, formerSecret, oldBackupKeys } = read;
    const formerPassword = await readFormerPassword(this.path);
    await this.#inTurn(async () => {
      const ports = [...this.#ports.values()];
      const issued = await Promise.all(ports.map(({ port, hosts }) => issueTls(read, port, hosts)));
      // Everything changes at once, so that the member never reports a step that it has taken only in part.
      this.current = { ...current, secret, nextSecret, formerSecret, oldBackupKeys };
      this.backupKeys = backupKeysOf(this.current);
      [this.ids, this.formerPassword, this.rootPassword] = [ids, formerPassword, undefined];
      for (const [at, { side }] of ports.entries()) side.replace(issued[at]!);
    });
    log.log('info', 'the secrets of the cluster file have changed', {
      presents: ids.secret,
      trusts: secrets.map(idOf).join(),
    });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work);
    this.#turn = result.catch(() => {});
    return result;
  }
}
