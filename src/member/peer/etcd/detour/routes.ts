/** Sends each request to a peer by that peer's route: directly, or through its relay. */
import {
  type Failure,
  type HttpCall,
  type HttpCaller,
  type HttpCallHandlers,
  type OutgoingRequest,
  otherFailure,
} from '../../../../base/platform/index.ts';
import { incarnationHeaders } from '../admission.ts';
import type { EtcdPeerEnvironment } from '../environment.ts';
import type { EtcdLink } from '../etcd-link.ts';
import { isPooled, KEY_HEADER, RELAY_PATH, relayedKindOf, VIA_HEADER } from './relayed-requests.ts';

/** Returns a caller whose requests reach `peer` through the member at the other end of `relay`. */
export function through(
  relay: EtcdLink,
  peer: bigint,
  env: Pick<EtcdPeerEnvironment, 'http' | 'incarnation'>,
): HttpCaller {
  const call = (request: OutgoingRequest, handlers: HttpCallHandlers): HttpCall => {
    const relayed = {
      ...request,
      server: relay.url ?? '',
      path: `${RELAY_PATH}${peer.toString(16)}${request.path}`,
      headers: {
        ...request.headers,
        ...incarnationHeaders(env),
        [KEY_HEADER]: relay.announced?.relayKey ?? '',
      },
      // A request that hangs must not take one of the few connections that are kept for the relay itself.
      sharesConnection: isPooled(relayedKindOf(request.path)),
    };
    // The relay's own response says nothing about the peer, so the caller sees only a failed connection.
    let refusal: Failure | undefined;
    return env.http.call(relayed, {
      ...handlers,
      onHead(status, header) {
        if (header(VIA_HEADER) !== undefined) handlers.onHead(status, header);
        else
          refusal = otherFailure(
            `member ${relay.peer.toString(16)} did not pass the request on (status ${status})`,
          );
      },
      onData: (chunk) => (refusal === undefined ? handlers.onData(chunk) : undefined),
      onEnd: (failure) => handlers.onEnd(refusal ?? failure),
    });
  };
  return { call, close: () => {} };
}

export interface RoutedLinks {
  readonly incarnation: EtcdPeerEnvironment['incarnation'];
  /** Returns the member at the URL and the link to its relay, if it is on a detour. */
  detourTo(url: string): { readonly peer: bigint; readonly relay: EtcdLink } | undefined;
}

/** It exists before the network does, because a process also asks its peers before it is a member. */
export class Routes {
  links: RoutedLinks | undefined;

  /** Returns a caller whose requests take the detours. */
  follow(http: HttpCaller): HttpCaller {
    const call = (request: OutgoingRequest, handlers: HttpCallHandlers): HttpCall => {
      const detour = this.links?.detourTo(request.server);
      if (detour === undefined || relayedKindOf(request.path) === undefined)
        return http.call(request, handlers);
      return through(detour.relay, detour.peer, { http, incarnation: this.links?.incarnation }).call(
        request,
        handlers,
      );
    };
    return { call, close: () => http.close() };
  }
}
