/** Sizes the gates in front of the services by the memory that this process has. */

import type { TemporaryFiles } from '../../base/platform/index.js';
import { Traffic } from '../../member/api/index.js';
import type { MemoryBudget } from '../../member/server/index.js';
import {
  memoryBytes,
  requestBytesMax,
  responseBytesBeside,
  responseBytesMax,
  waitingBytesBeside,
} from '../node/runtime/memory-limit.js';

export function newTraffic(
  member: ConstructorParameters<typeof Traffic>[0],
  disk?: TemporaryFiles,
  data?: Pick<MemoryBudget, 'freeBytes'>,
): Traffic {
  const memory = memoryBytes();
  const bytesMax = responseBytesMax(memory);
  return new Traffic(member, {
    requestBytesMax: requestBytesMax(),
    responseBytesMax: bytesMax,
    ...(data && {
      responseBytesNow: () => Math.min(bytesMax, responseBytesBeside(data.freeBytes, memory)),
      waitingBytesNow: () => waitingBytesBeside(data.freeBytes),
    }),
    // etcd holds all its responses in memory, so this is more than it can serve at once.
    ...(disk && { files: { disk, bytesMax: memory } }),
  });
}
