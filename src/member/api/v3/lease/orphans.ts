/**
 * A key in a restored snapshot can refer to a lease that is missing. If that ID were granted again, the key would belong to the
 * new lease only on the members that restart afterwards, and only they would delete it. So such keys first lose their lease by an
 * ordinary put, which every release and etcd apply alike.
 */
import { decodeUtf8 } from '../../../../base/stdx/index.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { Compare, CompareResult, CompareTarget, PutRequest, RequestOp } from '../../../../rpc/wire/index.ts';
import { identify, refusalOf } from '../auth/credentials.ts';
import { type ApiContext, refuse } from '../context.ts';
import { CallerKv } from '../kv/caller-kv.ts';

/** A batch ends at this many bytes of keys, so that long keys do not make its entry too large. */
const BATCH_BYTES = 64 * 1024;

function nextBatch({ machine, options }: ApiContext, id: bigint): Uint8Array[] {
  const { store, lessor } = machine;
  const keys: Uint8Array[] = [];
  let bytes = 0;
  if (lessor.orphanCountOf(id) === 0) return keys;
  store.forEachLeased((keyId, lease) => {
    if (lease !== id || keys.length >= options.maxTxnOps || bytes >= BATCH_BYTES) return;
    const key = store.copyKey(keyId);
    keys.push(key);
    bytes += key.length;
  });
  return keys;
}

/** Calls `grant` once no key refers to the missing lease `id`. If a put is refused, the call ends with that error. */
export function detachOrphans(context: ApiContext, call: ServerCall, id: bigint, grant: () => void): void {
  const { store } = context.machine;
  const kv = new CallerKv(context, call);
  kv.onRefused = (refusal) => refuse(call, refusal);
  const detachSome = (): void => {
    const keys = nextBatch(context, id);
    const [first] = keys;
    if (first === undefined) return grant();
    context.log.log('warn', 'detaching keys from a missing lease whose ID is being granted again', {
      'lease-id': id.toString(16),
      key: decodeUtf8(first, 0, first.length),
      detail: 'the grant fails unless its caller may read and write these keys',
    });
    const compare = keys.map((key) => {
      const { modRevision } = store.find(key, 0, key.length)!;
      return Compare.create({ key, modRevision, target: CompareTarget.MOD, result: CompareResult.EQUAL });
    });
    const success = keys.map((key) =>
      RequestOp.create({ requestPut: PutRequest.create({ key, ignoreValue: true }) }),
    );
    // A key that was put meanwhile may have kept the ID, so the keys are searched again in any case.
    kv.txn({ compare, success, failure: [] }, detachSome);
  };
  // The search reads the whole index, so a caller without a name must not be able to start it.
  identify(context, call, (caller) => {
    const refusal = refusalOf(context, caller, 'user');
    if (refusal === undefined) detachSome();
    else refuse(call, refusal);
  });
}
