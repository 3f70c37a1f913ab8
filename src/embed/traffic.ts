/** Sizes the gates in front of the services by the memory that this process has. */
import { Traffic } from '../api/index.js';
import { memoryBytes, requestBytesMax, responseBytesMax } from '../node/memory-limit.js';
import type { TemporaryFiles } from '../platform/index.js';

export function newTraffic(member: ConstructorParameters<typeof Traffic>[0], disk?: TemporaryFiles): Traffic {
  // etcd holds all its responses in memory, so this is more than it can serve at once.
  const files = disk && { files: { disk, bytesMax: memoryBytes() } };
  return new Traffic(member, {
    requestBytesMax: requestBytesMax(),
    responseBytesMax: responseBytesMax(),
    ...files,
  });
}
