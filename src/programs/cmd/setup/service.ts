/** The service of the Debian package. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { publishContent } from '../../../host/node/fs/publish.ts';
import { CommandError } from '../../tool/command-error.ts';

export const CONFIG_DIR = '/etc/quoin';
export const DATA_DIR = '/var/lib/quoin';
const VARIABLES = '/etc/default/quoin';
const DROP_IN = '/etc/systemd/system/quoin.service.d/directories.conf';
/** The unit lets the service write only below these. */
const WRITABLE = /^\/var\/(lib|backups)\/quoin(\/|$)/;
/** The unit hides these from the service. */
const HIDDEN = /^\/(home|root|run\/user|tmp|var\/tmp)(\/|$)/;

const idOf = (option: string): number =>
  Number.parseInt(spawnSync('id', [option, 'quoin'], { encoding: 'utf8' }).stdout, 10);

export class Service {
  readonly uid = idOf('-u');
  readonly gid = idOf('-g');
  readonly #variables = parseEnv(readFileSync(VARIABLES, 'utf8'));
  readonly dataDir = this.#setting('DATA_DIR') && resolve(DATA_DIR, this.#setting('DATA_DIR')!);
  /** Where a service without that setting keeps its data. */
  readonly implicitDataDir = resolve(DATA_DIR, `${this.#setting('NAME') || 'default'}.etcd`);

  /** Returns undefined unless root sets up the member that the package's service runs. */
  static find(configDir: string): Service | undefined {
    if (process.getuid?.() !== 0 || configDir !== CONFIG_DIR || !existsSync(VARIABLES)) return undefined;
    const service = new Service();
    return Number.isNaN(service.uid) ? undefined : service;
  }

  #setting(name: string): string | undefined {
    return this.#variables[`QUOIN_${name}`] || this.#variables[`ETCD_${name}`];
  }

  refuseOtherSettings(configPath: string): void {
    const path = this.#setting('CONFIG_FILE');
    if (path && path !== configPath) {
      throw new CommandError(
        `the service already runs with ${path}, and nothing was changed. To replace that member, remove the line from ${VARIABLES}`,
      );
    }
  }

  refuseHidden(directory: string): void {
    if (HIDDEN.test(directory))
      throw new CommandError(
        `the service cannot see ${directory}. Choose one outside home and temporary directories`,
      );
  }

  /** Replaces root's own access to AWS by what the service has. */
  useEnvironment(): void {
    for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
    const variables = Object.entries(this.#variables).filter(([name]) => /^AWS_|_PROXY$/i.test(name));
    Object.assign(process.env, Object.fromEntries(variables));
  }

  async asItsUser<T>(work: () => Promise<T>): Promise<T> {
    const { HOME = '/root' } = process.env;
    process.env['HOME'] = DATA_DIR;
    process.setegid!(this.gid);
    process.seteuid!(this.uid);
    try {
      return await work();
    } finally {
      process.seteuid!(0);
      process.setegid!(0);
      process.env['HOME'] = HOME;
    }
  }

  /** A member without data may be waiting on the ports. */
  stop(): void {
    spawnSync('systemctl', ['stop', 'quoin']);
  }

  /** Points the service at the configuration file, and starts it now and at each boot. Resolves with false if systemd does not run. */
  async start(configPath: string, directories: readonly string[]): Promise<boolean> {
    const line = `ETCD_CONFIG_FILE=${configPath}\n`;
    const before = readFileSync(VARIABLES, 'utf8');
    if (!before.includes(`\n${line}`)) {
      // The file has all the settings, and the member would warn of each variable that it ignores.
      const text = `${before.replace(/^(?=(ETCD|QUOIN)_)/gm, '#')}\n# The member takes all its settings from this file.\n${line}`;
      await publishContent(VARIABLES, text, { mode: statSync(VARIABLES).mode & 0o777 });
    }
    const others = directories.filter((path) => !WRITABLE.test(path));
    if (others.length > 0) {
      mkdirSync(dirname(DROP_IN), { recursive: true });
      const paths = others.map((path) => JSON.stringify(path.replaceAll('%', '%%'))).join(' ');
      await publishContent(DROP_IN, `[Service]\nReadWritePaths=${paths}\n`, { mode: 0o644 });
      spawnSync('systemctl', ['daemon-reload']);
    }
    for (const words of [
      ['enable', 'quoin'],
      ['start', '--no-block', 'quoin'],
    ]) {
      const { status, stderr } = spawnSync('systemctl', words, {
        encoding: 'utf8',
        stdio: ['ignore', 'ignore', 'pipe'],
      });
      if (status === 0) continue;
      if (!existsSync('/run/systemd/system')) return false;
      throw new CommandError(
        `"systemctl ${words.join(' ')}" has failed: ${stderr.trim()}. Correct that, and repeat this command`,
      );
    }
    return true;
  }
}
