/** The files and the member of the host on which `quoin rotate` runs, and the cluster as that host sees it. */
import { chmodSync, chownSync, existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  authorityPem,
  type ClusterFile,
  clusterFileText,
  formerPasswordPath,
  readClusterFile,
  rootPasswordOf,
  type Secrets,
  USERS_PATH,
} from '../../../host/cluster-file/index.ts';
import { parseConfigFile } from '../../../host/config/config-file.ts';
import { publish, publishContent } from '../../../host/node/fs/publish.ts';
import type { HeldSecrets } from '../../../member/lifecycle/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { findCluster } from './join.ts';
import { Peers } from './peers.ts';
import type { MemberSecrets } from './rotation-rules.ts';

const POLL_MS = 200;
const WAIT_MS = 30_000;

interface ListedUser {
  readonly name: string;
  readonly roles: readonly string[];
}

export interface RotatingCluster {
  readonly members: readonly (MemberSecrets & { readonly peerUrls: readonly string[] })[];
  users(): Promise<readonly ListedUser[]>;
}

export class RotatingHost {
  readonly settings: ReadonlyMap<string, unknown>;
  readonly clusterPath: string;
  readonly authorityPath: string;
  file: ClusterFile;
  /** Not every host reaches itself at the address that it advertises. */
  readonly #ownUrl: string;

  constructor(configDir: string) {
    const configPath = join(configDir, 'quoin.yml');
    if (!existsSync(configPath))
      throw new CommandError(
        `${configPath} does not exist. Run this on a member's host, with sudo or --config-dir`,
      );
    this.settings = parseConfigFile(readFileSync(configPath, 'utf8'), configPath).values;
    const path = this.settings.get('cluster-file')?.toString();
    if (!path) throw new CommandError(`${configPath} names no cluster-file, so this member has no secret`);
    if (this.settings.get('peer-cert-file'))
      throw new CommandError('the members have their own peer certificates, so this command cannot ask them');
    this.clusterPath = resolve(path);
    this.authorityPath = join(configDir, 'ca.crt');
    this.file = readClusterFile(path);
    const [listened = ''] = String(this.settings.get('listen-peer-urls')).split(',');
    this.#ownUrl = listened.trim().replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:');
  }

  /** Asks all members, and believes only those with a certificate of `secrets`. */
  async survey(secrets: Secrets): Promise<RotatingCluster> {
    const peers = await Peers.open(secrets);
    const { running, view } = await findCluster(peers, [this.#ownUrl, ...this.file.peerUrls], this.file);
    const members = view.cluster.members.map(({ id, name, peerUrls }) => {
      const report = running.find((each) => each.report?.memberId === id.toString(16))?.report;
      return {
        name: name || id.toString(16),
        peerUrls,
        responds: report !== undefined,
        secrets: report?.secrets,
      };
    });
    const users = async (): Promise<ListedUser[]> => {
      const { status, body } = await peers
        .get(view.cluster.peerUrl + USERS_PATH, WAIT_MS)
        .catch(() => ({ status: 0, body: '' }));
      if (status !== 200) throw new CommandError('the cluster does not list its users. Repeat this command');
      return JSON.parse(body) as ListedUser[];
    };
    return { members, users };
  }

  /** The rename of the cluster file commits a step. A repeated step writes `ca.crt` again. */
  async write(file: ClusterFile): Promise<void> {
    if (this.file.formerSecret !== undefined && file.formerSecret === undefined)
      await this.#writePrivate(formerPasswordPath(this.clusterPath), `${rootPasswordOf(this.file)}\n`);
    // The first line says which command has set up the host.
    const [origin = ''] = /^# Written by .*\n/.exec(readFileSync(this.clusterPath, 'utf8')) ?? [];
    await this.#writePrivate(realpathSync(this.clusterPath), origin + clusterFileText(file));
    this.file = file;
    await publishContent(this.authorityPath, await authorityPem(file));
    chmodSync(this.authorityPath, 0o644);
  }

  /** The member must be able to read the file from the moment at which it has its name. */
  async #writePrivate(path: string, content: string): Promise<void> {
    const { uid, gid, mode } = statSync(this.clusterPath);
    const draft = `${path}.rotated`;
    await publishContent(draft, content);
    chownSync(draft, uid, gid);
    chmodSync(draft, mode);
    publish(draft, path);
  }

  /** Resolves with the report of this host's member once it meets the condition. `problem` is the error otherwise. */
  async awaitMember(isDone: (secrets: HeldSecrets) => boolean, problem: string): Promise<HeldSecrets> {
    const { poller } = await Peers.open(this.file);
    for (const start = performance.now(); performance.now() - start < WAIT_MS; await sleep(POLL_MS)) {
      const secrets = (await poller.ask([this.#ownUrl])).get(this.#ownUrl)?.report?.secrets;
      if (secrets !== undefined && isDone(secrets)) return secrets;
    }
    throw new CommandError(`${problem}. The member's log says why. Correct that, and repeat this command`);
  }
}
