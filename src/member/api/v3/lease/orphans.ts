/**
 * A key in a restored snapshot can refer to a lease that is missing. If that ID were granted again, the key would belong to the
 * new lease only on the members that restart afterwards, and only they would delete it. So such keys first lose their lease by an
 * ordinary put, which every release and etcd apply alike.
 */
import { decodeUtf8 } from '../../../../base/stdx/index.js';
import type { ServerCall } from '../../../../rpc/transport/index.js';
import { Compare, CompareResult, CompareTarget, PutRequest, RequestOp } from '../../../../rpc/wire/index.js';
import { type ApiContext, refuse } from '../context.js';
import { always, CallerKv } from '../kv/caller-kv.js';

/** Calls `grant` once no key refers to the missing lease `id`. If a put is refused, the call ends with that error. */
export function detachOrphans(context: ApiContext, call: ServerCall, id: bigint, grant: () => void): void {
  const { store } = context.machine;
  const orphans: { key: Uint8Array; modRevision: number }[] = [];
  store.forEachLeased((keyId, lease) => {
    if (lease !== id) return;
    const key = store.copyKey(keyId);
    orphans.push({ key, modRevision: store.find(key, 0, key.length)!.modRevision });
  });
  const kv = new CallerKv(context, call);
  kv.onRefused = (refusal) => refuse(call, refusal);
  const detachNext = (): void => {
    const orphan = orphans.pop();
    if (orphan === undefined) return grant();
    const { key } = orphan;
    const isUnchanged = Compare.create({ ...orphan, target: CompareTarget.MOD, result: CompareResult.EQUAL });
    const put = RequestOp.create({ requestPut: PutRequest.create({ key, ignoreValue: true }) });
    kv.txn({ ...always(put), compare: [isUnchanged] }, ({ succeeded }) => {
      if (succeeded)
        context.log.log('warn', 'detached a key from a missing lease whose ID is being granted again', {
          'lease-id': id.toString(16),
          key: decodeUtf8(key, 0, key.length),
        });
      detachNext();
    });
  };
  detachNext();
}
