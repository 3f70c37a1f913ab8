/** etcd's peer requests about leases, each for a single lease. */

import { MalformedError } from '../../../base/stdx/index.ts';
import {
  decodeTimeToLive,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveRequest,
} from '../../../rpc/wire/index.ts';
import { type LeaseForwarder, type LeaseTimeToLive, NOT_RENEWED } from '../../server/index.ts';
import { unwrapped, wrapped } from './lease-envelope.ts';
import type { WholeResponse } from './requests.ts';

const OK = 200;
export const NOT_FOUND = 404;

/** Posts protobuf to a peer. `done` is called asynchronously, with undefined if there is no response. */
export type Post = (
  peer: bigint,
  path: string,
  body: Uint8Array,
  done: (response: WholeResponse | undefined) => void,
) => void;

export class LeaseRequests implements LeaseForwarder {
  readonly #post: Post;

  constructor(post: Post) {
    this.#post = post;
  }

  renew(leader: bigint, ids: readonly bigint[], done: (ttls: readonly number[]) => void): void {
    const ttls = ids.map(() => NOT_RENEWED);
    let left = ids.length;
    if (left === 0) return done(ttls);
    ids.forEach((id, i) => {
      this.#post(leader, '/leases', LeaseKeepAliveRequest.toBytes({ id }), (response) => {
        if (response?.status === NOT_FOUND) ttls[i] = 0;
        else ttls[i] = decoded(response, LeaseKeepAliveResponse)?.ttl ?? NOT_RENEWED;
        if (--left === 0) done(ttls);
      });
    });
  }

  timeToLive(
    leader: bigint,
    id: bigint,
    keys: boolean,
    done: (response: LeaseTimeToLive | undefined) => void,
  ): void {
    const body = wrapped(LeaseTimeToLiveRequest.toBytes({ id, keys }));
    this.#post(leader, '/leases/internal', body, (response) => {
      if (response?.status === NOT_FOUND) return done({ ttl: -1, grantedTtl: 0, keys: [] });
      const found = decoded(response, { decode: decodeWrapped });
      done(found && { ...found, keys: [{ bytes: found.keys, block: undefined }] });
    });
  }
}

/** Returns undefined unless the response is successful and well-formed. */
export function decoded<T>(
  response: WholeResponse | undefined,
  type: { decode(bytes: Uint8Array): T },
): T | undefined {
  if (response?.status !== OK) return undefined;
  try {
    return type.decode(response.body);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    return undefined;
  }
}

function decodeWrapped(bytes: Uint8Array): ReturnType<typeof decodeTimeToLive> {
  const message = unwrapped(bytes);
  return decodeTimeToLive(message, 0, message.length);
}
