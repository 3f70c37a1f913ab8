import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, freePort, runCommand } from '../../../support/harness/index.ts';
import type { Background } from '../background.ts';
import type { Stage } from '../stage.ts';

export interface Programs {
  readonly python: string;
  /** The folder of PostgreSQL's programs. */
  readonly postgres: string;
}

/** Settings of Patroni's section `etcd3`. */
export interface StoreSettings {
  readonly username?: string;
  readonly password?: string;
  readonly use_proxies?: boolean;
}

/** PostgreSQL refuses to run as root. */
const NOBODY = 65534;
/** Patroni's default TTL, with the longest time for retries that it allows, so that a busy machine causes no demotion. */
const TIMING = { ttl: 30, loop_wait: 1, retry_timeout: 14 };

function configuration(folder: string, postgres: string, port: number, apiPort: number): object {
  const address = (each: number) => ({ listen: `127.0.0.1:${each}`, connect_address: `127.0.0.1:${each}` });
  return {
    scope: 'quoin',
    restapi: address(apiPort),
    watchdog: { mode: 'off' },
    bootstrap: { dcs: TIMING, initdb: ['no-sync', { locale: 'C' }] },
    postgresql: {
      ...address(port),
      bin_dir: postgres,
      data_dir: join(folder, 'data'),
      pgpass: join(folder, 'pgpass'),
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      pg_hba: ['host all all 127.0.0.1/32 trust', 'host replication all 127.0.0.1/32 trust'],
      parameters: { fsync: 'off', shared_buffers: '16MB', unix_socket_directories: folder },
      basebackup: ['no-sync', { checkpoint: 'fast' }],
    },
  };
}

/** Patroni with its PostgreSQL. */
export class PatroniNode {
  readonly patroni: Background;
  readonly #folder: string;
  readonly #psql: string;
  readonly #port: number;

  private constructor(patroni: Background, folder: string, { postgres }: Programs, port: number) {
    this.patroni = patroni;
    this.#folder = folder;
    this.#psql = join(postgres, 'psql');
    this.#port = port;
  }

  static async start(
    stage: Stage,
    programs: Programs,
    name: string,
    store: StoreSettings,
  ): Promise<PatroniNode> {
    const folder = join(stage.folder, name);
    mkdirSync(folder);
    const user = process.getuid!() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
    if (user !== undefined) {
      chmodSync(stage.folder, 0o711);
      chownSync(folder, user.uid, user.gid);
    }
    const port = await freePort();
    const settings = configuration(folder, programs.postgres, port, await freePort());
    const file = join(folder, 'patroni.yml');
    writeFileSync(
      file,
      JSON.stringify({ ...settings, name, etcd3: { hosts: stage.cluster.endpoints, ...store } }),
    );
    const options = { ...user, cwd: folder, env: { HOME: folder } };
    const patroni = stage.spawn(name, [programs.python, '-m', 'patroni', file], options);
    const node = new PatroniNode(patroni, folder, programs, port);
    const crash = (): void => node.crash();
    // This must run before the harness removes the folder with the pid file.
    process.prependListener('exit', crash);
    stage.after(async () => {
      process.off('exit', crash);
      // PostgreSQL shares Patroni's output, so this waits for both. One that is starting has no pid file yet.
      await eventually(async () => {
        crash();
        return !patroni.isRunning;
      });
    });
    return node;
  }

  /** Ends both programs, without a word to the store. */
  crash(): void {
    if (!this.patroni.isRunning) return;
    this.patroni.signal('SIGKILL');
    try {
      // PostgreSQL has a process group of its own. SIGKILL would leave its shared memory behind.
      const pid = Number.parseInt(readFileSync(join(this.#folder, 'data/postmaster.pid'), 'utf8'), 10);
      if (pid > 0) process.kill(pid, 'SIGQUIT');
    } catch {
      // PostgreSQL does not run.
    }
  }

  async query(sql: string): Promise<string> {
    const connection = `host=127.0.0.1 port=${this.#port} user=postgres`;
    const { code, stdout, stderr } = await runCommand(this.#psql, ['-XAtq', '-c', sql, connection]);
    assert.equal(code, 0, stderr);
    return stdout.trim();
  }

  /** Waits for further rounds in which Patroni has renewed its lease and has found nothing to do. */
  async waitForRounds(role: 'the leader with the lock' | 'a secondary', count: number): Promise<void> {
    for (let round = 0; round < count; round++) {
      const line = new RegExp(`no action\\. I am \\(${this.patroni.name}\\), ${role}`);
      await this.patroni.waitFor(line, this.patroni.output.length);
    }
  }
}
