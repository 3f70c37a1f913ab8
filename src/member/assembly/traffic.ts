/** Sizes the gates in front of the services. */
import type { TemporaryFiles } from '../../base/platform/index.js';
import { Traffic } from '../api/index.js';
import type { MemoryBudget } from '../server/index.js';
import type { MemberLimits } from './inputs.js';

const NO_LIMIT = Number.POSITIVE_INFINITY;

/** A standby has neither temporary files nor a budget for its data. */
export function newTraffic(
  member: ConstructorParameters<typeof Traffic>[0],
  limits: MemberLimits,
  disk?: TemporaryFiles,
  data?: Pick<MemoryBudget, 'freeBytes'>,
): Traffic {
  const { requestBytesMax = NO_LIMIT, responseBytesMax = NO_LIMIT, responseFileBytesMax = NO_LIMIT } = limits;
  const { responseBytesBeside, waitingBytesBeside } = limits;
  return new Traffic(member, {
    requestBytesMax,
    responseBytesMax,
    responseBytesNow:
      data && responseBytesBeside && (() => Math.min(responseBytesMax, responseBytesBeside(data.freeBytes))),
    waitingBytesNow: data && waitingBytesBeside && (() => waitingBytesBeside(data.freeBytes)),
    files: disk && { disk, bytesMax: responseFileBytesMax },
  });
}
