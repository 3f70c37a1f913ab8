/** The parts of peer port requests and responses that the network needs. */
import type { BodyWriter, BytesWriter, HttpRequest, HttpResponse } from '../../../base/platform/index.ts';
import { concatBytes } from '../../../base/stdx/index.ts';

export type IncomingRequest = Pick<HttpRequest, 'method' | 'path' | 'header' | 'readBody' | 'onGone'>;

export type PeerWriter = BytesWriter & Pick<BodyWriter, 'write' | 'onDrain'>;

export type PeerResponse = HttpResponse<PeerWriter>;

export type Respond = (response: PeerResponse) => void;

/** Reads a whole body. Yields undefined if it is longer than `bytesMax`. */
export function readWhole(
  request: IncomingRequest,
  bytesMax: number,
  done: (body: Uint8Array | undefined) => void,
): void {
  const chunks: Uint8Array[] = [];
  let length = 0;
  request.readBody({
    onChunk(chunk) {
      length += chunk.length;
      if (length <= bytesMax) chunks.push(chunk);
      else chunks.length = 0;
    },
    onEnd: () => done(length <= bytesMax ? concatBytes(chunks) : undefined),
  });
}
