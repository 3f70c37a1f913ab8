/** What a peer says about itself when it opens a stream. */
import { announcedUrls, idOf, priorityIn } from './admission.ts';
import { KEY_HEADER, VIA_HEADER } from './detour/relayed-requests.ts';
import type { IncomingRequest } from './incoming-request.ts';

export interface Announcement {
  readonly program: 'quoin' | 'etcd';
  readonly leaderPriority: number;
  readonly urls: readonly string[];
  /** The key with which this member may use the peer as a relay. */
  readonly relayKey: string | undefined;
  /** The member through which the request has come. */
  readonly relay: bigint | undefined;
}

export function announcementIn(request: IncomingRequest): Announcement {
  return {
    program: request.header('x-server-program') === 'quoin' ? 'quoin' : 'etcd',
    leaderPriority: priorityIn(request),
    urls: announcedUrls(request),
    relayKey: request.header(KEY_HEADER),
    relay: idOf(request.header(VIA_HEADER)),
  };
}
