/** Asks members at their peer ports, with a certificate from the cluster file. That needs no password. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, get } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { type Failure, type HttpClient, otherFailure } from '../../../base/platform/index.ts';
import { type IssuedTls, issueTls, type Secrets } from '../../../host/cluster-file/index.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { CLUSTER_HEADER, REPORT_PATH } from '../../../member/api/inspection/cluster-view.ts';
import {
  CancellableWait,
  PeerPoller,
  REPORT_HEADER,
  type RunningResponse,
} from '../../../member/lifecycle/index.ts';
import { MemberReport } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { listenAt, PEER } from './addresses.ts';
import type { Host } from './host.ts';

export class Peers implements HttpClient {
  readonly poller = new PeerPoller(this, new CancellableWait(systemClock, { log() {} }));
  /** Why each URL has last failed. */
  readonly problems = new Map<string, Failure>();
  readonly #tls: IssuedTls;

  static async open(file: Secrets, host?: Host): Promise<Peers> {
    return new Peers(await issueTls(file, 'peer', host === undefined ? [] : [host.addresses[0]!.host]));
  }

  private constructor(tls: IssuedTls) {
    this.#tls = tls;
  }

  async get(url: string, timeoutMs: number): ReturnType<HttpClient['get']> {
    const { response, body } = await this.#request(url, timeoutMs);
    return {
      status: response.statusCode!,
      body: body.toString(),
      header: (name) => response.headers[name]?.toString(),
    };
  }

  /** Rejects unless every member gives its report, because the settings of any one may matter. */
  reports(running: readonly RunningResponse[]): Promise<MemberReport[]> {
    const requests = running.map(async ({ cluster: { peerUrl, clusterId } }) => {
      try {
        const headers = { [CLUSTER_HEADER]: clusterId.toString(16) };
        const { response, body } = await this.#request(peerUrl + REPORT_PATH, REPORT_MS, headers);
        if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
        return MemberReport.decode(body);
      } catch (error) {
        throw new CommandError(
          `the member at ${peerUrl} does not report its settings (${(error as Error).message}), so nothing was changed. Repeat the command`,
        );
      }
    });
    return Promise.all(requests);
  }

  async #request(
    url: string,
    timeoutMs: number,
    headers = {},
  ): Promise<{ response: IncomingMessage; body: Buffer }> {
    const { cert, key, authority: ca } = this.#tls;
    try {
      // Only members have a certificate of this CA, so its names add nothing.
      const options = {
        cert,
        key,
        ca,
        headers,
        agent: false,
        checkServerIdentity: () => undefined,
        signal: AbortSignal.timeout(timeoutMs),
      };
      const [response] = (await once(
        get(url, options).on('error', () => {}),
        'response',
      )) as [IncomingMessage];
      return { response, body: await buffer(response) };
    } catch (error) {
      this.problems.set(new URL(url).origin, causeOf(error as NodeJS.ErrnoException));
      throw error;
    }
  }

  /** Asks the URLs and the members that they name. Unlike the poller alone, it waits for those that are slow. */
  async explore(urls: readonly string[]): ReturnType<PeerPoller['explore']> {
    const first = await this.poller.explore(urls);
    const named = [...first.values()].flatMap(
      ({ cluster }) => cluster?.members.flatMap(({ peerUrls }) => peerUrls) ?? [],
    );
    const isOpen = (url: string): boolean => !first.has(url) && !this.problems.has(url);
    if (![...urls, ...named].some(isOpen)) return first;
    await new Promise((resolve) => setTimeout(resolve, SLOW_MS));
    return new Map([...first, ...(await this.poller.explore(urls))]);
  }

  /** Listens on the host's peer port, and resolves with whether the members reach it there. */
  async reach(running: readonly RunningResponse[], host: Host): Promise<boolean> {
    const instance = crypto.randomUUID();
    const report = encodeURIComponent(
      JSON.stringify({ instance, condition: { name: host.name, conflicts: [] } }),
    );
    const { cert, key } = this.#tls;
    const listen = () =>
      createServer({ cert, key }, (_request, response) =>
        response.writeHead(503, { [REPORT_HEADER]: report }).end(),
      );
    const servers = await Promise.all(host.listening.map((address) => listenAt(listen(), address, PEER)));
    const isReached = await this.poller.isReached(running, [host.peerUrl], instance);
    for (const server of servers) server.close().closeAllConnections();
    return isReached !== false;
  }
}

const SLOW_MS = 2000;
const REPORT_MS = 10_000;

const FOREIGN_CERTIFICATE =
  'its certificate is of another cluster, or of another secret in a rotation. So the cluster file or the address is wrong, unless the members have their own peer-cert-file';

function causeOf({ code = '', message }: NodeJS.ErrnoException): Failure {
  if (code === 'ECONNREFUSED') return { kind: 'refused', text: 'nothing listens on that port' };
  if (/CERT|UNABLE_TO_/.test(code)) return { kind: 'untrusted', text: FOREIGN_CERTIFICATE };
  return otherFailure(
    code === 'EPROTO' ? 'it does not use TLS, so it is no member of such a cluster' : message,
  );
}
