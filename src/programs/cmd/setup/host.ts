/** This host as `init` and `join` find it, and the files that they write. */
import { chmodSync, chownSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { join, resolve } from 'node:path';
import type { Document } from 'yaml';
import type { Arguments } from '../../../base/flags/arguments.ts';
import type { FlagValue } from '../../../base/flags/go-flags.ts';
import { ToolFlagError } from '../../../base/flags/index.ts';
import { shellWord } from '../../../base/stdx/index.ts';
import {
  authorityPem,
  backupKeysOf,
  type ClusterFile,
  clusterFileText,
  isAuthorityOf,
  readClusterFile,
} from '../../../host/cluster-file/index.ts';
import { parseConfigFile } from '../../../host/config/config-file.ts';
import { parseTlsSan } from '../../../host/config/tls-san.ts';
import { clearRestore, removeRestoreFolders, restoreFolder } from '../../../host/data-dir/backup/folders.ts';
import { contentsOf } from '../../../host/data-dir/takeover/contents.ts';
import { layoutOf } from '../../../host/data-dir/takeover/layout.ts';
import { useBackupCredentials } from '../../../host/node/backup/credentials-file.ts';
import { publish, publishContent, syncParents } from '../../../host/node/fs/publish.ts';
import { INCARNATION_NAME } from '../../../member/lifecycle/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Address, listeningFor, METRICS, PEER, parseAddress, urlOf } from './addresses.ts';
import { CONFIG_DIR, DATA_DIR, Service } from './service.ts';
import { checkSettings, editSettings, settingsText } from './settings-file.ts';

const PUBLIC = 0o644;

const originLine = (origin: string): string => `# Written by ${JSON.stringify(origin)}.\n`;

/** True if the cluster file at `path` was written by this command, so that running it again is a repetition. */
export function hasOrigin(path: string, origin: string): boolean {
  return existsSync(path) && readFileSync(path, 'utf8').startsWith(originLine(origin));
}

export function defaultDirectories(): { configDir: string; dataDir: string } {
  if (process.getuid?.() === 0) return { configDir: CONFIG_DIR, dataDir: DATA_DIR };
  const { XDG_CONFIG_HOME, XDG_DATA_HOME } = process.env;
  return {
    configDir: join(XDG_CONFIG_HOME || join(homedir(), '.config'), 'quoin'),
    dataDir: join(XDG_DATA_HOME || join(homedir(), '.local/share'), 'quoin'),
  };
}

const holdsLog = (walDir: string): boolean =>
  existsSync(walDir) && readdirSync(walDir).some((name) => name.endsWith('.wal'));

/** True if a member has run on the data directory, even if its log is lost. One that has only waited leaves neither file. */
function holdsData(dataDir: string): boolean {
  return holdsLog(join(dataDir, 'member/wal')) || existsSync(join(dataDir, 'member', INCARNATION_NAME));
}

/** True if `later` is the file of the same cluster, or of one that was restored from it. */
export function descendsFrom(later: ClusterFile, earlier: ClusterFile): boolean {
  const [key] = backupKeysOf(earlier);
  return backupKeysOf(later).some((each) => each.equals(key!));
}

export class Host {
  readonly configDir: string;
  readonly dataDir: string;
  readonly addresses: readonly Address[];
  readonly listening: readonly Address[];
  readonly peerUrl: string;
  readonly clientUrls: readonly string[];
  /** Undefined without the Debian package. */
  readonly service: Service | undefined;
  /** The cluster file that an earlier command has committed. */
  readonly present: ClusterFile | undefined;
  /** The settings of an earlier command, or those that the operator has prepared. */
  readonly presentSettings: ReadonlyMap<string, FlagValue> | undefined;
  name: string;
  /** What a host that joins takes from the members, in the form of flags. */
  clusterSettings: ReadonlyMap<string, string> = new Map();
  readonly #tlsSan: readonly string[];
  /** True if an earlier command has written the present settings, even if it was interrupted. */
  readonly #hasOwnSettings: boolean;
  /** The data directory of the member that this host has been running, which a flag may have replaced. */
  readonly #formerDataDir: string;
  readonly #given: Arguments;
  readonly #credentials: Buffer | undefined;

  static async find(given: Arguments): Promise<Host> {
    const [first, ...others] = given.list('address');
    if (first === undefined)
      throw new ToolFlagError('--address is required: the address at which the other hosts reach this one');
    const address = parseAddress(first, 'address');
    const addresses = [address, ...others.map((text) => parseAddress(text, 'address', address.port))];
    if (addresses.some(({ port }) => port !== address.port))
      throw new CommandError('all addresses must have the same port');
    return new Host(given, addresses, await listeningFor(addresses));
  }

  private constructor(given: Arguments, addresses: readonly Address[], listening: readonly Address[]) {
    const defaults = defaultDirectories();
    this.configDir = resolve(given.text('config-dir') || defaults.configDir);
    this.#given = given;
    this.addresses = addresses;
    this.listening = listening;
    this.peerUrl = urlOf(addresses[0]!, PEER);
    this.clientUrls = [...new Set(addresses.map((each) => urlOf(each)))];
    this.service = Service.find(this.configDir);
    this.present = existsSync(this.clusterPath) ? readClusterFile(this.clusterPath) : undefined;
    this.presentSettings = existsSync(this.configPath)
      ? parseConfigFile(readFileSync(this.configPath, 'utf8'), this.configPath).values
      : undefined;
    const isInterrupted = existsSync(this.draftPath) && this.presentSettings?.has('cluster-file') === true;
    this.#hasOwnSettings =
      this.presentSettings !== undefined && (this.present !== undefined || isInterrupted);
    this.#tlsSan = parseTlsSan(given.list('tls-san'));
    const configured = this.presentSettings?.get('data-dir')?.toString() || this.service?.dataDir;
    this.dataDir = resolve(given.text('data-dir') || configured || defaults.dataDir);
    this.#formerDataDir = configured || this.service?.implicitDataDir || this.dataDir;
    this.service?.refuseOtherSettings(this.configPath);
    this.service?.refuseHidden(this.dataDir);
    this.name = given.text('name') || String(this.presentSettings?.get('name') ?? hostname().split('.')[0]);
    if (!/^[^\s,=]+$/.test(this.name))
      throw new CommandError('--name must not contain a space, a comma or "="');
    const credentials = given.text('backup-credentials');
    this.#credentials = credentials === '' ? undefined : readFileSync(credentials);
    const advertised = String(this.presentSettings?.get('advertise-client-urls'));
    const added = this.clientUrls.slice(1).find((url) => !advertised.includes(url));
    if (this.present !== undefined && this.keepsSettings && added !== undefined) {
      throw new CommandError(
        `${this.configPath} lacks the address ${added}. Add it to advertise-client-urls there, and to listen-client-urls if it is the host's own. A running member then needs a restart`,
      );
    }
    const names = parseTlsSan((this.presentSettings?.get('tls-san') ?? []) as string[]);
    const name = this.#tlsSan.find((each) => !names.includes(each));
    if (this.present !== undefined && this.keepsSettings && name !== undefined)
      throw new CommandError(
        `${this.configPath} lacks the name ${name}. Add it to tls-san there, and restart the member`,
      );
  }

  get configPath(): string {
    return join(this.configDir, 'quoin.yml');
  }

  get clusterPath(): string {
    return join(this.configDir, 'cluster.quoin');
  }

  /** The cluster file has this name until the command commits. */
  get draftPath(): string {
    return `${this.clusterPath}.draft`;
  }

  /** Lies beside the draft of a restore. */
  get #tokenPath(): string {
    return `${this.draftPath}.token`;
  }

  /** The token with which an unfinished command has begun to restore, if any. */
  get restoredToken(): string | undefined {
    return existsSync(this.#tokenPath) ? readFileSync(this.#tokenPath, 'utf8') : undefined;
  }

  noteRestoredToken(token: string): Promise<void> {
    return this.#writePrivate(this.#tokenPath, token);
  }

  get authorityPath(): string {
    return join(this.configDir, 'ca.crt');
  }

  get #credentialsPath(): string {
    return join(this.configDir, 'backup.env');
  }

  /** The file from which the member will take the bucket's credentials, if any. */
  get #memberCredentials(): string | undefined {
    if (this.#credentials !== undefined) return this.#credentialsPath;
    const configured = this.presentSettings?.get('backup-credentials')?.toString();
    return [configured, this.#credentialsPath].find((path) => path && existsSync(path));
  }

  get hasData(): boolean {
    return holdsData(this.dataDir);
  }

  /** The data directories, new or former, on which a member has run. */
  get #occupied(): string[] {
    return [...new Set([this.dataDir, this.#formerDataDir])].filter(holdsData);
  }

  /** Where the host may have preserved copies. */
  get memberFolders() {
    const former = resolve(this.#formerDataDir);
    return [...new Set([this.dataDir, former])].map((path) => ({
      ...layoutOf(path, path === former ? this.#presentSetting('wal-dir') : ''),
      path,
    }));
  }

  /** True if the present settings agree with the flags, so that the member stays the same. */
  get keepsSettings(): boolean {
    const wanted = { name: this.name, 'data-dir': this.dataDir, 'initial-advertise-peer-urls': this.peerUrl };
    return Object.entries(wanted).every(([key, value]) => String(this.presentSettings?.get(key)) === value);
  }

  /** Returns what the operator has added to the present settings, or an empty string. */
  #presentSetting(name: 'wal-dir' | 'backup-key-file'): string {
    return this.presentSettings?.get(name)?.toString() ?? '';
  }

  /** Refuses to replace data, or any files but those of the cluster from which `file` descends. */
  refuseOccupied(file: ClusterFile | undefined): void {
    const etcdDir = this.#occupied.find((path) => contentsOf(layoutOf(path)) === 'etcd');
    if (etcdDir !== undefined) {
      throw new CommandError(
        `${etcdDir} has the data of etcd, and nothing was changed. To move that cluster, save a snapshot with "etcdctl snapshot save FILE", stop etcd, and run "quoin init --restore-from FILE --restore-bump-revision=0" on one host and "quoin join" on the others. Give each another --data-dir`,
      );
    }
    const problem =
      this.#occupied.map((path) => `${path} already has the data of a member`)[0] ??
      this.#foreignFiles(file)?.problem;
    if (problem !== undefined) throw this.setAside(problem, file);
  }

  /** A member would rebuild its old state from a log that has outlived its data. */
  refuseLeftLog(): void {
    const walDir = this.#presentSetting('wal-dir');
    if (this.hasData || walDir === '' || !holdsLog(walDir)) return;
    throw new CommandError(
      `${walDir} still has the log of a member, but ${this.dataDir} has no data, so nothing was changed. Mount the data, or move the files of that log away, and repeat the command`,
    );
  }

  /** Returns what in the configuration directory must not be replaced, if anything. */
  #foreignFiles(file: ClusterFile | undefined): { path: string; problem: string } | undefined {
    const { configDir, authorityPath } = this;
    if (this.present !== undefined && !(file && descendsFrom(file, this.present)))
      return { path: configDir, problem: `${configDir} has the files of another cluster` };
    if (existsSync(this.draftPath)) return undefined;
    const own = this.present ?? file;
    if (!existsSync(authorityPath) || (own && isAuthorityOf(own, readFileSync(authorityPath))))
      return undefined;
    return { path: authorityPath, problem: `${authorityPath} is of another authority` };
  }

  /** Returns an error that names the commands after which this one would work. They delete nothing. */
  setAside(problem: string, file: ClusterFile | undefined): CommandError {
    const sudo = process.getuid?.() === 0 ? 'sudo ' : '';
    const foreign = this.#foreignFiles(file)?.path;
    const stamp = new Date().toISOString().replace(/\D/g, '').slice(0, 14);
    const walDir = this.#presentSetting('wal-dir');
    const walFlag = (path: string): string =>
      walDir !== '' && resolve(path) === resolve(this.#formerDataDir)
        ? ` --wal-dir ${shellWord(walDir)}`
        : '';
    const commands = [
      ...(this.service === undefined ? [] : ['systemctl stop quoin']),
      ...this.#occupied.map(
        (path) => `quoinutl copies set-aside --data-dir ${shellWord(path)}${walFlag(path)}`,
      ),
      ...(foreign === undefined ? [] : [`mv ${shellWord(foreign)} ${shellWord(`${foreign}.old-${stamp}`)}`]),
    ];
    const stop = this.service === undefined ? ', stop its member, run this' : ', run this';
    return new CommandError(
      `${problem}, and nothing was changed. To set that aside${stop}, and repeat the command:\n${commands.map((each) => `  ${sudo}${each}`).join('\n')}`,
    );
  }

  /** The file with a further key of the backup, or an empty string. */
  get backupKeyFile(): string {
    return this.#given.text('backup-key-file') || this.#presentSetting('backup-key-file');
  }

  /** Gives this process the bucket's credentials that the member will have, for the archives at `urls`. */
  useCredentials(...urls: string[]): void {
    if (this.service !== undefined) this.service.useEnvironment();
    const path = this.#given.text('backup-credentials') || this.#memberCredentials;
    if (path !== undefined)
      useBackupCredentials({ path, content: this.#credentials, urls, environment: process.env });
  }

  /** The settings that do not depend on files of the configuration directory. */
  settings(): Record<string, string> {
    const listen = (offset: number, scheme?: string): string =>
      this.listening.map((each) => urlOf(each, offset, scheme)).join();
    return {
      name: this.name,
      'data-dir': this.dataDir,
      'listen-client-urls': listen(0),
      'advertise-client-urls': this.clientUrls.join(),
      'listen-peer-urls': listen(PEER),
      'initial-advertise-peer-urls': this.peerUrl,
      'listen-metrics-urls': listen(METRICS, 'http'),
    };
  }

  /** Creates the directories, writes the cluster file under its temporary name, and checks the settings. `origin` names the command. */
  async begin(file: ClusterFile, origin: string): Promise<void> {
    const settings = this.#settingsText(file);
    for (const [path, mode] of [
      [this.configDir, 0o755],
      [this.dataDir, 0o700],
    ] as const) {
      mkdirSync(join(path, '..'), { recursive: true });
      if (mkdirSync(path, { recursive: true }) !== undefined) chmodSync(path, mode);
      syncParents(path);
    }
    this.giveToService(this.dataDir);
    if (existsSync(this.draftPath)) this.clearUnfinishedRestore();
    rmSync(this.#tokenPath, { force: true });
    await this.#writePrivate(this.draftPath, originLine(origin) + clusterFileText(file));
    try {
      checkSettings(settings, this.configPath, this.draftPath);
    } catch (error) {
      this.abandon();
      throw error;
    }
  }

  /** `init` always writes the log to the data directory, because a `wal-dir` may still have an old one. */
  async dropWalDir(): Promise<void> {
    if (this.#presentSetting('wal-dir') === '') return;
    await this.#editSettings((settings) => settings.delete('wal-dir'));
    console.log(
      `The new log is in ${join(this.dataDir, 'member/wal')}, so wal-dir has been removed from the settings. To set it again, stop the member and move the log to an empty directory.`,
    );
  }

  /** Writes the other files, and then gives the cluster file its name. */
  async commit(file: ClusterFile): Promise<void> {
    await this.installCredentials(file);
    const [before, text] = [this.#presentText(), this.#settingsText(file)];
    if (this.present !== undefined && this.#hasOwnSettings && !this.keepsSettings) {
      await this.#writePublic(`${this.configPath}.old`, before);
      console.log(
        `The name, the data directory and the addresses in the settings are now those of this command. The former ones are in ${this.configPath}.old.`,
      );
    }
    if (text !== before) await this.#writePublic(this.configPath, text);
    await this.#writePublic(this.authorityPath, await authorityPem(file));
    if (this.present !== undefined && !this.present.secret.equals(file.secret))
      await this.#writePrivate(`${this.clusterPath}.old`, clusterFileText(this.present));
    publish(this.draftPath, this.clusterPath);
    rmSync(this.#tokenPath, { force: true });
  }

  abandon(): void {
    for (const path of [this.draftPath, this.#tokenPath]) rmSync(path, { force: true });
  }

  /** Deletes what a restore has built before it failed or was killed. */
  clearUnfinishedRestore(): void {
    const folders = layoutOf(this.dataDir, '');
    if (this.hasData || !existsSync(restoreFolder(folders))) return;
    clearRestore(folders);
    removeRestoreFolders(folders);
  }

  async installCredentials({ backupUrl }: ClusterFile): Promise<void> {
    if (this.#credentials === undefined) return;
    await this.#writePrivate(this.#credentialsPath, this.#credentials);
    if (backupUrl === undefined || this.presentSettings === undefined) return;
    if (this.presentSettings.get('backup-credentials') === this.#credentialsPath) return;
    await this.#editSettings((settings) => settings.set('backup-credentials', this.#credentialsPath));
  }

  /** Keeps the file's comments and its other settings. */
  async #editSettings(edit: (settings: Document) => void): Promise<void> {
    await this.#writePublic(this.configPath, editSettings(this.#presentText(), this.configPath, edit));
  }

  giveToService(path: string): void {
    if (this.service !== undefined) chownSync(path, this.service.uid, this.service.gid);
  }

  #presentText(): string {
    return existsSync(this.configPath) ? readFileSync(this.configPath, 'utf8') : '';
  }

  #settingsText({ backupUrl }: ClusterFile): string {
    const isNewBackup = this.present === undefined || this.present.backupUrl !== backupUrl;
    return settingsText(this.#presentText(), this.configPath, {
      host: this.settings(),
      clusterPath: this.clusterPath,
      backup: { 'backup-url': backupUrl, 'backup-credentials': backupUrl && this.#memberCredentials },
      cluster: this.clusterSettings,
      names: this.#tlsSan,
      changed: this.#hasOwnSettings ? { host: !this.keepsSettings, backup: isNewBackup } : undefined,
    });
  }

  async #writePrivate(path: string, content: string | Buffer): Promise<void> {
    await publishContent(path, content);
    this.giveToService(path);
  }

  async #writePublic(path: string, content: string): Promise<void> {
    await publishContent(path, content);
    chmodSync(path, PUBLIC);
  }
}
