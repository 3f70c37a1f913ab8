/** The endpoints that a new copy of a cluster file gets. */
import { currentEndpoints } from '../../admin/doctor/index.ts';
import type { Member } from '../../rpc/wire/index.ts';
import type { Call } from './command.ts';

/** `old` are the endpoints of the present copy. The members are asked only if one of those would be dropped. */
export async function clusterEndpoints(
  call: Call,
  old: readonly string[],
  members: readonly Member[],
): Promise<string[]> {
  const advertised = members.filter(({ isLearner }) => !isLearner).flatMap(({ clientUrls }) => clientUrls);
  const views = old.every((url) => advertised.includes(url))
    ? []
    : (await (await call.connect()).rpc.inspection.cluster({})).members;
  const reports = views.map(({ report }) => report);
  return currentEndpoints(old, advertised, reports).sort();
}
