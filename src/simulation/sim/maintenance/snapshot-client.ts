/** Downloads a snapshot, sometimes slowly, and sometimes gives up halfway. */
import { concatBytes, crc32c, EMPTY_BYTES, equalBytes, putUint32LE } from '../../../base/stdx/index.ts';
import type { Digest } from '../../../member/api/index.ts';
import { Status } from '../../../rpc/transport/index.ts';
import { SnapshotResponse } from '../../../rpc/wire/index.ts';
import type { SimCall } from '../sim-call.ts';
import type { SimHost } from '../sim-host.ts';
import { Violation } from '../violation.ts';
import type { ClientParts } from '../workload/client.ts';

const DIGEST_BYTES = 32;
const STALL_MS_MAX = 300;

/** Stands in for SHA-256, which a browser computes only asynchronously. */
export function newChecksum(): Digest {
  let crc = 0;
  return {
    update(bytes) {
      crc = crc32c(bytes, crc);
    },
    digest() {
      const digest = new Uint8Array(DIGEST_BYTES);
      putUint32LE(digest, 0, crc);
      return digest;
    },
  };
}

export function downloadSnapshot(
  { queue, prng, session, fail }: ClientParts,
  host: SimHost,
  done: () => void,
): void {
  const floor = host.process!.store.revision;
  const blobs: Uint8Array[] = [];
  const call: SimCall = host.call('/etcdserverpb.Maintenance/Snapshot', EMPTY_BYTES, {
    message(bytes) {
      blobs.push(SnapshotResponse.decode(bytes).blob);
      if (prng.chance(0.5)) return true;
      queue.after(prng.float() * STALL_MS_MAX, 'drain', () => {
        if (call.finished) return;
        host.whenAwake('drain', () => (prng.chance(0.05) ? call.cancel() : call.onDrain?.()));
      });
      return false;
    },
    end(code) {
      if (code !== Status.OK) return;
      const digest = blobs.pop()!;
      const file = concatBytes(blobs);
      const expected = newChecksum();
      expected.update(file);
      if (!equalBytes(digest, expected.digest()))
        return fail(new Violation('a snapshot has the wrong checksum'));
      session.snapshots.push({ file, floor });
      done();
    },
    lost() {},
  });
}
