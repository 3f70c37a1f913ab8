/** The console of a member. Its sessions, charts and ports stay the same when the member is closed and opened again. */

import type { Source } from '../../../admin/console/index.ts';
import { Console, consoleHandler } from '../../../admin/console/index.ts';
import { type LogSink, Reworded } from '../../../base/platform/index.ts';
import { type ApiContext, LocalCalls } from '../../../member/api/index.ts';
import type { Closing } from '../../../member/lifecycle/index.ts';
import type { ServiceTable } from '../../../rpc/transport/index.ts';
import { isLoopbackUrl } from '../../config/console.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { isSecure, type MemberUrl, parseMemberUrl } from '../../config/urls.ts';
import { readPage } from '../../node/http/asset-folder.ts';
import { createHttpServer } from '../../node/http/http-server.ts';
import type { OpenConnections } from '../../node/net/open-connections.ts';
import { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import type { Audit } from '../audit.ts';
import type { OpenInspection } from '../inspection.ts';
import { HeldListeners } from '../listeners/held-listeners.ts';
import { withCertificate } from '../listeners/issued-tls.ts';
import { memberSource } from './member-source.ts';

/** Browsers have no client certificate. */
const WITHOUT_CLIENT_CERTIFICATES = {
  trustedCaFile: '',
  clientCertAuth: false,
  takesIssuedLogins: false,
  crlFile: '',
  allowedNames: [],
  allowedHostnames: [],
};

interface ServedApi {
  readonly context: ApiContext;
  readonly services: ServiceTable;
  readonly audit: Audit | undefined;
  readonly inspection: OpenInspection;
}

export class MemberConsole {
  readonly #config: ServerConfig;
  readonly #log: LogSink;
  readonly #console: Console;
  #urls: readonly MemberUrl[];
  #listeners: HeldListeners | undefined;
  #usesCode: (() => boolean) | undefined;

  constructor(config: ServerConfig, log: LogSink) {
    const { urls, mayWrite, masks } = config.console;
    this.#config = config;
    this.#log = log;
    this.#urls = urls;
    const isLoopback = urls.every(isLoopbackUrl);
    this.#console = new Console({ mayWrite, masks, log, isLoopback, onNewCode: () => this.#logLink() });
  }

  /** With port 0 replaced by the assigned port. */
  get url(): string {
    return this.#urls[0]!.text;
  }

  /** The URL for links from other hosts. */
  get advertisedUrl(): string {
    return (this.#urls.find((url) => !isLoopbackUrl(url)) ?? this.#urls[0]!).text;
  }

  /** The address to open. Without users it has a code, which works once. */
  get link(): string {
    return `${this.url}/${this.#usesCode?.() ? `#code=${this.#console.sessions.code}` : ''}`;
  }

  async bind(connections: OpenConnections, closing: Closing): Promise<void> {
    const log = this.#log;
    const urls = this.#urls;
    const settings = { ...this.#config.clientTls, ...WITHOUT_CLIENT_CERTIFICATES };
    const tls = urls.some(isSecure)
      ? new ReloadingFiles(await withCertificate(settings, this.#config), log)
      : undefined;
    const keepalive = { minTimeMs: 0, permitWithoutStream: false, intervalMs: 0, timeoutMs: 0 };
    const listeners = new HeldListeners({
      ...{ urls, log, tls, connections, keepalive, maxConcurrentStreams: 1 },
      ...{ side: 'client', note: 'serving the console', trafficOf: () => 'http' },
    });
    this.#listeners = listeners;
    closing.add(() => listeners.close(0));
    await listeners.bind();
    this.#urls = listeners.boundUrls().map(parseMemberUrl);
  }

  /** Call it before the member is ready, so that the page can explain a member that waits for its peers. */
  serve(
    { context, services, inspection, audit }: ServedApi,
    fatal: (error: Error) => void,
    closing: Closing,
  ): void {
    const console = this.#console;
    const listeners = this.#listeners!;
    const calls = new LocalCalls(services, context.member.clock, (error) => fatal(error as Error));
    const source: Source = {
      ...memberSource({ context, calls, members: inspection.members }),
      noteLogin: (...login) => audit?.noteConsoleLogin(...login),
    };
    const http = createHttpServer(
      consoleHandler({ console, source, readPage, hosts: this.#config.console.hosts }),
    );
    listeners.serve({
      options: { services: new Map(), maxRecvMessageBytes: 0, gunzip: () => undefined },
      http,
    });
    closing.add(() => listeners.close(0));
    closing.add(console.follow(source));
    this.#usesCode = () => console.sessions.loginKind(source.users) === 'code';
    // The console outlives the member, and must not keep its index in memory.
    closing.add(() => {
      this.#usesCode = undefined;
      this.#listeners = undefined;
    });
    if (console.sessions.loginKind(source.users) !== 'impossible') this.#logLink();
    else
      this.#log.log('warn', 'the console admits nobody until authentication is enabled', { url: this.url });
  }

  #logLink(): void {
    this.#log.log('info', Reworded.CONSOLE_LINK, { link: this.link });
  }
}
