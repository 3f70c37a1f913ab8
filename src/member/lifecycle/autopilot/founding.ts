/** Decides whether members without data may create a cluster. They may only if nothing shows that it exists already. */
import { type FirstStart, type FirstStartPorts, foundingOf, type Waiting } from '../start/first-start.ts';
import { unconfirmed, waitingForFounders } from '../start/never-ran.ts';
import type { PeerResponses } from '../start/peer-poller.ts';
import type { AutopilotSettings, MemberList } from './settings.ts';

export interface FoundingParts extends FirstStartPorts {
  readonly waiting: Waiting;
  /** The flags that name the member's directories in commands. */
  readonly folderFlags: string;
  /** Replaces the token of the settings. It is called only while no cluster is running, and its result may change. */
  readonly findToken?: (() => Promise<string>) | undefined;
}

export class Founding {
  readonly #settings: AutopilotSettings;
  readonly #parts: FoundingParts;
  /** The token of the cluster that this member would create. Undefined until it is known to be free to create one. */
  #token: string | undefined;

  constructor(settings: AutopilotSettings, parts: FoundingParts) {
    this.#settings = settings;
    this.#parts = parts;
    if (parts.findToken === undefined && parts.waiting.findBackup === undefined) this.#token = settings.token;
  }

  /** Returns the cluster that this member would create, and tells its peers if it is willing to. */
  offer(wanted: MemberList): FirstStart {
    const options = {
      name: this.#settings.name,
      initialCluster: wanted,
      initialClusterToken: this.#token ?? '',
    };
    const founding = foundingOf(options, this.#parts.sha1);
    const isWilling = this.#refusal() === undefined && this.#token !== undefined;
    this.#parts.waiting.report.founds = isWilling ? founding.metadata.clusterId : undefined;
    return founding;
  }

  /** A majority is not enough here. The silent member may be the only one that still has its data. */
  async attempt(founding: FirstStart, responses: PeerResponses): Promise<FirstStart | string> {
    const { poller, report } = this.#parts.waiting;
    const refusal = this.#refusal() ?? (await this.#findToken());
    if (refusal !== undefined) return refusal;
    const { metadata, founders } = founding;
    const missing = unconfirmed(founders, responses, metadata, report.instance);
    if (missing.length > 0) {
      const waiting = waitingForFounders(poller, responses, metadata, founders.length, missing);
      return `${waiting}. If the cluster exists, start a member that has its data, or mount the volumes. To create a new cluster without the missing members, start a majority of the members once without --autopilot`;
    }
    const reports = [...responses.values()].flatMap((response) => response.report ?? []);
    if (reports.some(({ heardFrom }) => heardFrom?.includes(metadata.memberId.toString(16)))) {
      return 'this member has run before, and cannot rejoin until the other members have elected a leader';
    }
    report.foundedWith = reports.map(({ instance }) => instance);
    return founding;
  }

  #refusal(): string | undefined {
    const { waiting, folderFlags } = this.#parts;
    const start = 'no member of the cluster is running, and this member creates no new cluster, because';
    if (this.#settings.knownUrls !== undefined)
      return 'this member has no data, and no member of its cluster responds. Start a member that has the data, or mount the volumes. If a majority is lost for good, restore the cluster with "quoin init --restore-from"';
    if (!this.#settings.mayFound) {
      return `${start} --initial-cluster-state is "existing". Start a member that has the data, mount the volumes, or restore a snapshot`;
    }
    // A restore is a stated intention, and leaves the preserved data directories alone.
    if (waiting.report.copies.count === 0 || this.#parts.findToken !== undefined) return undefined;
    const joining =
      this.#settings.candidates.size === 1
        ? 'Give it an --initial-cluster that names the members with the data'
        : 'Start a member that has the data';
    return `${start} it has set data aside. ${joining}, or stop this member and restore one of the preserved data directories that "quoinutl copies list ${folderFlags}" shows. To create an empty cluster instead, delete the preserved data directories`;
  }

  /** Resolves with undefined if the token that was offered is still the right one. */
  async #findToken(): Promise<string | undefined> {
    const { findToken, waiting } = this.#parts;
    const offered = this.#token;
    if (findToken !== undefined) {
      this.#token = await findToken();
      return this.#token === offered
        ? undefined
        : 'waiting until all initial members have selected the same backup state; if this continues, give them all the same --restore-to-revision';
    }
    if (offered !== undefined) return undefined;
    const obstacle = await waiting.findBackup?.();
    if (obstacle !== undefined) return obstacle;
    this.#token = this.#settings.token;
    return 'the backup archive is empty; waiting until all initial members have confirmed that the cluster is new';
  }
}
