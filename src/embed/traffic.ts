/** Sizes the gates in front of the services by the memory that this process has. */
import { Traffic } from '../api/index.js';
import {
  memoryBytes,
  requestBytesMax,
  responseBytesBeside,
  responseBytesMax,
  waitingBytesBeside,
} from '../node/memory-limit.js';
import type { TemporaryFiles } from '../platform/index.js';
import type { MemoryBudget } from '../server/index.js';

export function newTraffic(
  member: ConstructorParameters<typeof Traffic>[0],
  disk?: TemporaryFiles,
  data?: Pick<MemoryBudget, 'freeBytes'>,
): Traffic {
  const bytesMax = responseBytesMax();
  return new Traffic(member, {
    requestBytesMax: requestBytesMax(),
    responseBytesMax: bytesMax,
    ...(data && {
      responseBytesNow: () => Math.min(bytesMax, responseBytesBeside(data.freeBytes)),
      waitingBytesNow: () => waitingBytesBeside(data.freeBytes),
    }),
    // etcd holds all its responses in memory, so this is more than it can serve at once.
    ...(disk && { files: { disk, bytesMax: memoryBytes() } }),
  });
}
