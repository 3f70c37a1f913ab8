/** The client port's HTTP: which endpoints there are, and the server that takes the connections. */
import { existsSync } from 'node:fs';
import type { Server } from 'node:http';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  bridgeWebSocket,
  type Endpoint,
  type GatewayOptions,
  gatewayEndpoints,
  HttpRouter,
  isAllowedSocket,
  JSON_BYTES_PER_MESSAGE_BYTE,
  labEndpoint,
  versionEndpoint,
} from '../../api/index.js';
import { readAssetFolder } from '../../node/http/asset-folder.js';
import { createHttpServer } from '../../node/http/http-server.js';
import type { HttpRequest } from '../../platform/index.js';
import type { HttpCallHandler } from '../../transport/index.js';
import { API_VERSION } from '../../wire/index.js';
import type { ServerConfig } from '../config/server-config.js';
import { answerHttp2 } from './http2-exchange.js';

export interface ClientHttpParts {
  readonly clusterVersion: () => string;
  readonly gateway: GatewayOptions;
  /** Health, metrics and the like. */
  readonly monitoring: readonly Endpoint[];
  readonly lab: LabFiles;
}

/** Undefined if the Lab was not built, or is not wanted. */
export type LabFiles = ReadonlyMap<string, Uint8Array> | undefined;

/** `dist/lab`: above this file as it was compiled, and above the bundle that it has become a part of. */
function labFolder(): string | undefined {
  // A program's CommonJS bundle has no `import.meta`, and no Lab.
  if (import.meta.url === undefined) return undefined;
  const here = dirname(fileURLToPath(import.meta.url));
  const above = ['..', '../..', '../../..'].map((up) => join(here, up, 'lab'));
  return above.find((folder) => existsSync(join(folder, 'index.html'))) ?? above[0]!;
}

export async function readLab(config: ServerConfig): Promise<LabFiles> {
  const folder = config.enableLab ? labFolder() : undefined;
  return folder === undefined ? undefined : await readAssetFolder(folder);
}

export interface ClientHttp {
  /** Answers HTTP/1.1. */
  readonly server: Server;
  /** Answers the same by HTTP/2. */
  readonly onHttpCall: HttpCallHandler;
}

export function clientHttp(config: ServerConfig, parts: ClientHttpParts): ClientHttp {
  const endpoints = [versionEndpoint(API_VERSION, parts.clusterVersion), ...parts.monitoring];
  if (config.enableGrpcGateway) endpoints.push(...gatewayEndpoints(parts.gateway));
  if (config.enableLab) endpoints.push(labEndpoint(parts.lab));
  const options = { cors: config.cors, hostWhitelist: config.hostWhitelist };
  const router = new HttpRouter(options, endpoints);
  const messageBytesMax = parts.gateway.maxRecvMessageBytes * JSON_BYTES_PER_MESSAGE_BYTE;
  const openSocket = (request: HttpRequest): ReturnType<typeof bridgeWebSocket> =>
    isAllowedSocket(options, request.header('origin'), request.header('host'))
      ? bridgeWebSocket(router, request)
      : undefined;
  const server = createHttpServer(
    (request, respond) => router.handle(request, respond),
    config.enableGrpcGateway ? { upgrade: { handler: openSocket, messageBytesMax } } : {},
  );
  return { server, onHttpCall: answerHttp2((request, respond) => router.handle(request, respond)) };
}
