/** The autopilot of one member process, wired as in the server program, on the simulated web. */

import {
  Autopilot,
  type AutopilotSettings,
  type BootstrapPorts,
  Enrolment,
  OwnReport,
  Patience,
  PeerSurvey,
} from '../../lifecycle/index.js';
import type { Sha1 } from '../../membership/index.js';
import { type IncomingRequest, OutsideClient, type Respond } from '../../peer/index.js';
import type { LogSink, Random } from '../../platform/index.js';
import { AutomaticActions, type Member, type MemberEvents } from '../../server/index.js';
import type { Machine } from '../network/machine.js';
import { toJson } from '../network/sim-http.js';
import type { SimClock } from '../sim-clock.js';
import type { ConnectionEnd, WebProcess } from '../web/connection-end.js';
import { SimHttpCaller } from '../web/sim-http-caller.js';
import type { SimWeb } from '../web/sim-web.js';

export interface PilotedParts {
  readonly web: SimWeb;
  readonly machine: Machine;
  readonly clock: SimClock;
  readonly random: Random;
  readonly sink: LogSink;
  readonly sha1: Sha1;
  readonly events: MemberEvents;
}

/** It listens at the machine's address until the member's network does. */
export class PilotedProcess implements WebProcess {
  readonly machine: Machine;
  readonly ends = new Set<ConnectionEnd>();
  readonly ports: Pick<BootstrapPorts, 'enrol' | 'listedUrls'>;
  readonly #settings: AutopilotSettings;
  readonly #parts: PilotedParts;
  readonly #report: OwnReport;
  readonly #http: OutsideClient;
  readonly #actions: AutomaticActions;
  #autopilot: Autopilot | undefined;

  constructor(settings: AutopilotSettings, parts: PilotedParts) {
    const { web, clock, sink, random } = parts;
    this.machine = parts.machine;
    this.#settings = settings;
    this.#parts = parts;
    this.#report = new OwnReport(String(random.float()));
    this.#actions = new AutomaticActions(clock, sink);
    this.#http = new OutsideClient({ http: new SimHttpCaller(web, this), clock });
    const patience = new Patience(clock, sink);
    const enrolment = new Enrolment(settings, {
      ...parts,
      http: this.#http,
      actions: this.#actions,
      waiting: { patience, survey: new PeerSurvey(this.#http, patience), report: this.#report },
      sendProposal: this.#http.sendProposal,
    });
    this.ports = { enrol: (emptyLog) => enrolment.run(emptyLog), listedUrls: settings.candidates };
    web.listen(this);
  }

  /** A connection from before the member's network was opened reaches that network afterwards. */
  serve(request: IncomingRequest, respond: Respond): void {
    const listener = this.#parts.web.processAt(this.machine.address) ?? this;
    if (listener === this) this.serveOthers(request, respond);
    else listener.serve(request, respond);
  }

  /** Serves the peer endpoints that do not belong to the member's network. */
  serveOthers({ path }: IncomingRequest, respond: Respond): void {
    const { member } = this.#report;
    const headers = this.#report.headers();
    if (member === undefined) return respond({ status: 503, headers, body: '' });
    headers['x-etcd-cluster-id'] = member.options.clusterId.toString(16);
    if (path === '/members')
      return respond({ status: 200, headers, body: toJson(member.machine.cluster.list()) });
    member.readBarrier((refusal) =>
      respond({ status: refusal === undefined ? 200 : 500, headers, body: 'false' }),
    );
  }

  attach(member: Member): void {
    const { sink, sha1, events } = this.#parts;
    const report = this.#report;
    report.member = member;
    const parts = { member, http: this.#http, report, actions: this.#actions, sink, sha1, ...events };
    this.#autopilot = new Autopilot(this.#settings, parts);
    this.#autopilot.start();
  }

  async depart(): Promise<void> {
    await this.#autopilot?.depart();
  }

  die(hasPower: boolean): void {
    this.#parts.web.end(this, hasPower);
  }
}
