/** The log entries that etcd applies to its v2 store: membership changes, members' names, the cluster version and v2 keys. */
import { type Entry, EntryKind } from '../../../raft/index.ts';
import { RequestKind } from '../../../rpc/wire/index.ts';
import { decodeV2Request, type Effect, effectOfField, effectOfV2, type V2Request } from './effects.ts';
import { Field } from './fields.ts';
import { EtcdRequestView } from './read-request.ts';

const view = new EtcdRequestView(0);

export function isClusterEntry({ kind, data }: Entry): boolean {
  if (kind !== EntryKind.NORMAL) return true;
  if (data.length === 0) return false;
  view.decode(data);
  return view.field === 0 || view.field === Field.CLUSTER_VERSION || view.field === Field.MEMBER_ATTRIBUTES;
}

/** The name or version that a normal cluster entry publishes, if any. */
export function clusterEffectOf({ data, term }: Entry): Effect | undefined {
  view.decode(data);
  if (view.field === 0) return effectOfV2(data);
  const body = data.subarray(view.start, view.end);
  if (view.field === Field.CLUSTER_VERSION) return [RequestKind.CLUSTER_VERSION, body];
  return effectOfField(view.field, body, term, 0);
}

/** The request, if the entry was made by a client of the v2 API. */
export function v2ClientRequestOf({ kind, data }: Entry): V2Request | undefined {
  if (kind !== EntryKind.NORMAL) return undefined;
  view.decode(data);
  const request = view.field === 0 ? decodeV2Request(data) : undefined;
  return request?.path.startsWith('/1/') ? request : undefined;
}
