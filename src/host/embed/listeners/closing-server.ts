import type { Server } from 'node:http';
import type { HttpRouter } from '../../../member/api/index.ts';
import { createHttpServer } from '../../node/http/http-server.ts';

/** Answers one request on each connection, so that no client stays with it once the member serves. */
export function closingServer(router: HttpRouter): Server {
  return createHttpServer((request, respond) =>
    router.handle(request, (response) =>
      respond({ ...response, headers: { ...response.headers, Connection: 'close' } }),
    ),
  );
}
