/** The peer port, which serves the other members' streams and HTTP requests. */
import type { Server } from 'node:http';
import type { HttpResponse, LogSink } from '../../../base/platform/index.ts';
import type { OwnReport } from '../../../member/lifecycle/index.ts';
import { announcedUrls } from '../../../member/peer/index.ts';
import type { MemberUrl } from '../../config/urls.ts';
import { createHttpServer } from '../../node/http/http-server.ts';
import type { OpenConnections } from '../../node/net/open-connections.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { HeldListeners } from './held-listeners.ts';

/**
 * The members of a new cluster ask one another for information that none has yet, so they get this instead of waiting.
 */
const NOT_STARTED: HttpResponse = {
  status: 503,
  headers: { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' },
  body: 'the member has not started yet\n',
};

export interface PeerListenersConfig {
  readonly reusePort?: boolean;
  readonly listenPeerUrls: readonly MemberUrl[];
}

export class PeerListeners {
  readonly #listeners: HeldListeners;

  constructor(
    config: PeerListenersConfig,
    tls: ReloadingFiles | undefined,
    log: LogSink,
    connections?: OpenConnections,
    report?: Pick<OwnReport, 'headers' | 'noteDialer'>,
  ) {
    this.#listeners = new HeldListeners({
      urls: config.listenPeerUrls,
      reusePort: config.reusePort === true,
      log,
      tls,
      side: 'peer',
      connections,
      note: 'listening for peers',
      maxConcurrentStreams: 1,
      keepalive: { minTimeMs: 0, permitWithoutStream: false, intervalMs: 0, timeoutMs: 0 },
    });
    this.#listeners.respondEarly(
      createHttpServer(
        (request, respond) => {
          report?.noteDialer(announcedUrls(request));
          respond({ ...NOT_STARTED, headers: { ...NOT_STARTED.headers, ...report?.headers() } });
        },
        { closesIdle: true },
      ),
    );
  }

  /** Listens on every peer URL. Rejects if an address is unavailable. */
  bind(): Promise<void> {
    return this.#listeners.bind();
  }

  /** Starts serving, with the oldest connections first. */
  serveHttp(http: Server): void {
    this.#listeners.serveHttp(http);
  }

  /** Closes everything immediately. The network has already sent its last messages. */
  close(): Promise<void> {
    return this.#listeners.close(0);
  }
}
