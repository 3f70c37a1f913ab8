/** A kube-apiserver on the three members, and a small client of its HTTP API. */
import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { eventually, freePort, TestAuthority, tlsOptions } from '../../../support/harness/index.ts';

const START_MS_MAX = 180_000;

export interface KubeObject {
  readonly metadata: { readonly name: string; readonly resourceVersion?: string };
}

export interface KubeList {
  readonly metadata: {
    readonly resourceVersion: string;
    readonly continue?: string;
    readonly remainingItemCount?: number;
  };
  readonly items: readonly KubeObject[];
}

export interface KubeEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'ERROR';
  readonly object: KubeObject;
}

/** A response, or the last event of a watch, that is not a success. */
export class StatusError extends Error {
  readonly code: number;

  constructor(what: string, code: number, body: string) {
    super(`${what}: ${code} ${body.trim()}`);
    this.code = code;
  }
}

interface ApiServerStage {
  readonly folder: string;
  spawn(name: string, command: string[]): unknown;
  after(end: () => void): void;
}

export class ApiServer {
  readonly #port: number;
  readonly #agent: Agent;

  private constructor(port: number, agent: Agent) {
    this.#port = port;
    this.#agent = agent;
  }

  /** `etcdFlags` say how it reaches the members. */
  static async start(
    stage: ApiServerStage,
    program: string,
    etcdFlags: readonly string[],
  ): Promise<ApiServer> {
    const authority = await TestAuthority.make('kubernetes');
    const admin = await authority.issue({ subject: 'O=system:masters, CN=admin' });
    const port = await freePort();
    const options = {
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
      'secure-port': port,
      'cert-dir': stage.folder,
      'client-ca-file': authority.ca,
      // The server attaches new events to a revoked lease for this long. The default is a minute.
      'lease-reuse-duration-seconds': 2,
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': admin.cert,
      'service-account-signing-key-file': admin.key,
      'service-cluster-ip-range': '10.96.0.0/16',
      'tls-cert-file': admin.cert,
      'tls-private-key-file': admin.key,
    };
    const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    stage.spawn('kube-apiserver', [program, ...flags, ...etcdFlags]);
    const agent = new Agent({ keepAlive: true, ...tlsOptions({ ca: authority.ca, ...admin }) });
    stage.after(() => agent.destroy());
    const server = new ApiServer(port, agent);
    for (const path of ['/readyz', '/api/v1/namespaces/default'])
      await eventually(async () => void (await server.#open('GET', path)).resume(), START_MS_MAX);
    return server;
  }

  /** Throws a {@link StatusError} unless the request succeeds. */
  async call<Reply = KubeObject>(method: string, path: string, body?: object): Promise<Reply> {
    return JSON.parse(await text(await this.#open(method, path, body))) as Reply;
  }

  /** Yields the changes after a revision, until the server ends the watch. */
  async *watch(path: string, revision: number, signal: AbortSignal): AsyncGenerator<KubeEvent> {
    const input = await this.#open('GET', `${path}?watch=1&resourceVersion=${revision}`, undefined, signal);
    for await (const line of createInterface({ input })) {
      const event = JSON.parse(line) as KubeEvent & { object: { code: number } };
      if (event.type === 'ERROR') throw new StatusError(`watch ${path}`, event.object.code, line);
      yield event;
    }
  }

  /** Reads all pages, and checks that they have one revision and that `remainingItemCount` is right. */
  async list(path: string, limit: number): Promise<KubeList> {
    let page = await this.call<KubeList>('GET', `${path}?limit=${limit}`);
    const items = [...page.items];
    while (page.metadata.continue) {
      const before = page.metadata;
      page = await this.call<KubeList>('GET', `${path}?limit=${limit}&continue=${before.continue}`);
      assert.equal(page.metadata.resourceVersion, before.resourceVersion, 'the revision of the next page');
      const left = page.items.length + (page.metadata.remainingItemCount ?? 0);
      assert.equal(before.remainingItemCount, left, 'remainingItemCount');
      items.push(...page.items);
    }
    return { metadata: page.metadata, items };
  }

  async #open(method: string, path: string, body?: object, signal?: AbortSignal): Promise<IncomingMessage> {
    const headers = {
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
    };
    const options = {
      host: '127.0.0.1',
      port: this.#port,
      agent: this.#agent,
      method,
      path,
      headers,
      signal,
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(options, resolve).on('error', reject).end(JSON.stringify(body));
    });
    const code = response.statusCode!;
    if (code >= 300) throw new StatusError(`${method} ${path}`, code, await text(response));
    return response;
  }
}
