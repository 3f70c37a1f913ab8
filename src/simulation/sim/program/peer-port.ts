/** The peer port of a process during one opening of its member or one recovery, and its requests to other peer ports. */
import type { Closing, Opening, OwnReport } from '../../../member/lifecycle/index.ts';
import { type IncomingRequest, OutsideClient, type Respond, Routes } from '../../../member/peer/index.ts';
import { toJson } from '../network/sim-http.ts';
import type { ConnectionEnd, WebProcess } from '../web/connection-end.ts';
import { SimHttpCaller } from '../web/sim-http-caller.ts';
import type { SimWeb } from '../web/sim-web.ts';
import type { ProgramHost } from './program-host.ts';

/** It listens at the machine's address until the member's network does. */
export class PeerPort implements WebProcess {
  readonly machine: ProgramHost;
  readonly ends = new Set<ConnectionEnd>();
  /** Makes the client's requests take the detours of the member's network. */
  readonly routes = new Routes();
  readonly client: OutsideClient;
  opening: Opening | undefined;
  /** Takes all requests during a repair. */
  repair: Pick<WebProcess, 'serve'> | undefined;
  readonly #web: SimWeb;
  readonly #report: OwnReport;

  constructor(web: SimWeb, machine: ProgramHost, report: OwnReport, closing: Closing) {
    this.machine = machine;
    this.#web = web;
    this.#report = report;
    this.client = new OutsideClient({ http: this.routes.follow(this.newCaller()), clock: machine.clock });
    web.listen(this);
    closing.add(() => {
      this.client.stop();
      this.close(true);
    });
  }

  newCaller(): SimHttpCaller {
    return new SimHttpCaller(this.#web, this);
  }

  /** A connection from before the member's network was opened reaches that network afterwards. */
  serve(request: IncomingRequest, respond: Respond): void {
    const listener = this.repair ?? this.#web.processAt(this.machine.address) ?? this;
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
    if (path === '/downgrade/enabled') {
      return member.readBarrier((refusal) =>
        respond({ status: refusal === undefined ? 200 : 500, headers, body: 'false' }),
      );
    }
    const reaching = this.opening?.reach(path);
    // A stopped server's network answers with 503. For a lease, 404 would mean that it has ended.
    if (reaching === undefined) respond({ status: member.isStopped ? 503 : 404, headers: {}, body: '' });
    else void reaching.then((body) => respond({ status: 200, headers: {}, body }));
  }

  close(hasPower: boolean): void {
    this.#web.end(this, hasPower);
  }
}
