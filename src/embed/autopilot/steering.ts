/** Wires what decides a member's place in its cluster: the wait of a member without data, and the autopilot. */
import { createHash, randomUUID } from 'node:crypto';
import { LEGACY_PROTOCOL } from '../../legacy/index.js';
import type { Closing } from '../../lifecycle/index.js';
import {
  Autopilot,
  type AutopilotSettings,
  type BootstrapPorts,
  Enrolment,
  OwnReport,
  Patience,
  PeerSurvey,
  SpaceKeeper,
  urlsOf,
  wantedOf,
} from '../../lifecycle/index.js';
import { systemClock } from '../../node/clock.js';
import { NodeHttpClient } from '../../node/http/http-client.js';
import { systemRandom } from '../../node/random.js';
import type { ReloadingFiles } from '../../node/tls/reloading-files.js';
import { asksForCertificate } from '../../node/tls/settings.js';
import { OutsideClient } from '../../peer/index.js';
import type { LogSink } from '../../platform/index.js';
import type { AutomaticActions, Member, MemberEvents } from '../../server/index.js';
import type { ServerConfig } from '../config/server-config.js';
import { isSecure } from '../config/urls.js';
import { peerCaller } from '../peer-network.js';
import type { MemberStorage, ServedBackend } from '../storage.js';
import { followSize } from './size-file.js';

export interface SteeringParts {
  readonly config: ServerConfig;
  readonly storage: MemberStorage;
  readonly tls: ReloadingFiles;
  readonly log: LogSink;
  readonly actions: AutomaticActions;
  readonly closing: Closing;
}

export type StartPorts = Pick<BootstrapPorts, 'http' | 'waiting' | 'enrol' | 'listedUrls'>;

const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();

function settingsOf({ config, storage, log }: SteeringParts): AutopilotSettings | undefined {
  const { autopilot, name, maxLearners, electionMs } = config;
  if (autopilot === undefined) return undefined;
  return {
    name,
    peerUrls: [...config.advertisePeerUrls].sort(),
    candidates: autopilot.candidates,
    size: followSize(autopilot, log),
    token: config.initialClusterToken,
    mayFound: config.initialClusterState === 'new' && storage.hasRetiredData !== true,
    maxLearners,
    electionMs,
  };
}

/** One opening's share of it. Everything that it starts is added to `closing`. */
export class Steering {
  readonly report = new OwnReport(randomUUID());
  readonly #parts: SteeringParts;
  readonly #settings: AutopilotSettings | undefined;
  readonly #http: OutsideClient;
  #autopilot: Autopilot | undefined;
  #departure: Promise<void> | undefined;

  constructor(parts: SteeringParts) {
    const { config } = parts;
    const settings = settingsOf(parts);
    this.#parts = parts;
    this.#settings = settings;
    this.#http = new OutsideClient({ http: peerCaller(parts.tls), clock: systemClock });
    parts.closing.add(() => this.#http.stop());
    if (config.listenPeerUrls.every(isSecure) && asksForCertificate(config.peerTls)) return;
    this.report.trusted = () => urlsOf(settings === undefined ? config.initialCluster : wantedOf(settings));
  }

  /**
   * Returns the ports for a start that may have no data. `onWait` is called whenever it has to wait for peers.
   * `findToken` is for a cluster that starts from an archive.
   */
  startPorts(onWait: () => void, findToken?: () => Promise<string>): StartPorts {
    const { log: sink, actions, tls, closing } = this.#parts;
    const http = this.#http;
    const patience = new Patience(systemClock, sink, onWait);
    closing.add(() => patience.stop());
    if (closing.hasBegun) patience.stop();
    const waiting = { patience, survey: new PeerSurvey(http, patience), report: this.report };
    if (this.#settings === undefined) return { http: new NodeHttpClient(tls), waiting };
    const enrolment = new Enrolment(this.#settings, {
      sha1,
      clock: systemClock,
      random: systemRandom,
      sink,
      http,
      waiting,
      actions,
      legacyProtocol: LEGACY_PROTOCOL,
      sendProposal: http.sendProposal,
      findToken,
    });
    return { enrol: (emptyLog) => enrolment.run(emptyLog), listedUrls: this.#settings.candidates };
  }

  /** Called when the member is open, before it starts. */
  attach(member: Member, backend: ServedBackend, events: MemberEvents): void {
    const { log: sink, actions, closing } = this.#parts;
    const { report } = this;
    report.member = member;
    if (this.#settings === undefined) return;
    const parts = { member, http: this.#http, report, actions, sink, ...events };
    this.#autopilot = new Autopilot(this.#settings, { ...parts, sha1 });
    for (const each of [this.#autopilot, new SpaceKeeper({ ...parts, backend, random: systemRandom })]) {
      closing.add(() => each.stop());
      each.start();
    }
  }

  /** Runs before a graceful stop. */
  async depart(): Promise<void> {
    this.#departure ??= this.#autopilot?.depart();
    await this.#departure;
  }

  /**
   * Gives up the member's id and data, so that its next opening joins the cluster as a new member. Returns false, and
   * changes nothing, if the autopilot is off, does not want this member, or has no other member to join.
   */
  startOver(reason: string): boolean {
    const { storage, actions, config } = this.#parts;
    const wanted = this.#settings && wantedOf(this.#settings);
    if (wanted === undefined || !wanted.has(config.name) || wanted.size === 1) return false;
    storage.retire?.(reason);
    actions.record('set-data-aside', `set the data aside to join as a new member, because ${reason}`);
    return true;
  }
}
