/**
 * The entry format of clusters created by release 0.1. A client's bytes are copied once to encode and never to decode.
 */

import { Slab } from '../../../base/stdx/index.js';
import { type ConfChange, decodeConfChange, type Entry, encodeConfChange } from '../../../raft/index.js';
import {
  type Credentials,
  MemberChange,
  OVERLONG_REVISION,
  type ReplicatedRequestView,
  type RequestKind,
  replicatedRequestBytes,
  writeReplicatedRequest,
} from '../../../rpc/wire/index.js';
import type { EntryFormat } from '../../server/index.js';
import { SLAB_BYTES, SLAB_BYTES_FIRST, SLAB_REQUEST_BYTES_MAX } from '../limits.js';

const SLAB_SIZES = { first: SLAB_BYTES_FIRST, others: SLAB_BYTES, pieceMax: SLAB_REQUEST_BYTES_MAX };

export class QuoinEntries implements EntryFormat {
  readonly name = 'quoin';
  readonly requestIds = 2 ** 52;
  readonly #slab = new Slab(SLAB_SIZES);

  encodeRequest(
    kind: RequestKind,
    requestId: number,
    credentials: Credentials | undefined,
    body: Uint8Array,
    start: number,
    end: number,
  ): Uint8Array {
    const out = this.#slab.begin(replicatedRequestBytes(requestId, credentials, end - start));
    writeReplicatedRequest(out, kind, requestId, credentials, body, start, end);
    return this.#slab.finish();
  }

  decodeRequest({ data }: Entry, request: ReplicatedRequestView): boolean {
    request.decode(data, 0, data.length);
    return request.authRevision !== OVERLONG_REVISION;
  }

  encodeChange(...[step, context]: Parameters<EntryFormat['encodeChange']>): Uint8Array {
    const change = { transition: 'auto', changes: [step], context: MemberChange.toBytes(context) } as const;
    return encodeConfChange(change, true);
  }

  decodeChange({ kind, data }: Entry): ConfChange {
    return decodeConfChange(kind, data);
  }

  /** The caller has already tried the other formats. */
  recognizes(): boolean {
    return true;
  }
}
