/** The client port's HTTP: which endpoints there are, and the server that takes the connections. */
import type { Server } from 'node:http';
import type { HttpRequest, LogSink, Respond } from '../../../base/platform/index.ts';
import { canonicalUrl } from '../../../base/stdx/index.ts';
import {
  bridgeWebSocket,
  type Endpoint,
  type GatewayOptions,
  gatewayEndpoints,
  HttpRouter,
  JSON_BYTES_PER_MESSAGE_BYTE,
  labEndpoint,
  logRefusedOrigins,
  versionEndpoint,
} from '../../../member/api/index.ts';
import type { HttpCallHandler } from '../../../rpc/transport/index.ts';
import { API_VERSION } from '../../../rpc/wire/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { readPage } from '../../node/http/asset-folder.ts';
import { createHttpServer } from '../../node/http/http-server.ts';
import { answerHttp2 } from './http2-exchange.ts';

export interface ClientHttpParts {
  readonly log: LogSink;
  readonly clusterVersion: () => string;
  readonly gateway: GatewayOptions;
  /** Health, metrics and the like. */
  readonly monitoring: readonly Endpoint[];
  /** Undefined if the console is off. */
  readonly consoleUrl: string | undefined;
}

export interface ClientHttp {
  /** Answers HTTP/1.1. */
  readonly server: Server;
  readonly handleShort: ((request: HttpRequest, respond: Respond) => void) | undefined;
  /** Answers the same by HTTP/2. */
  readonly onHttpCall: HttpCallHandler;
}

export function clientHttp(config: ServerConfig, parts: ClientHttpParts): ClientHttp {
  const endpoints = [versionEndpoint(API_VERSION, parts.clusterVersion), ...parts.monitoring];
  if (config.enableGrpcGateway) endpoints.push(...gatewayEndpoints(parts.gateway));
  if (config.enableLab) endpoints.push(labEndpoint(() => readPage('lab')));
  const router = new HttpRouter(config, endpoints, logRefusedOrigins(parts.gateway.clock, parts.log));
  const messageBytesMax = parts.gateway.maxRecvMessageBytes * JSON_BYTES_PER_MESSAGE_BYTE;
  const openSocket = (request: HttpRequest): ReturnType<typeof bridgeWebSocket> =>
    bridgeWebSocket(router, request);
  const handle = (request: HttpRequest, respond: Respond): void => {
    const { consoleUrl } = parts;
    const isHome =
      request.path === '/' && request.method === 'GET' && router.refusalOf(request) === undefined;
    if (consoleUrl === undefined || !isHome) return router.handle(request, respond);
    const host = (request.header('host') ?? '').replace(/:\d+$/, '');
    const location = canonicalUrl(consoleUrl).replace(/(?<=\/\/)(0\.0\.0\.0|\[::\])/, () => host);
    respond({ status: 302, headers: { Location: `${location}/` }, body: '' });
  };
  const server = createHttpServer(
    handle,
    config.enableGrpcGateway ? { upgrade: { handler: openSocket, messageBytesMax } } : {},
  );
  return {
    server,
    handleShort: config.enableGrpcGateway ? handle : undefined,
    onHttpCall: answerHttp2(handle),
  };
}
