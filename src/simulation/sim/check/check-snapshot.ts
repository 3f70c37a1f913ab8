/** A snapshot that a client downloaded holds the keys of one revision, which is not older than its member's at the request. */
import { copyOf, decodeLatin1, encodeUtf8 } from '../../../base/stdx/index.ts';
import { KeyValue } from '../../../rpc/wire/index.ts';
import { BoltFile, bytesSource } from '../../../store/bolt/index.ts';
import { demand } from '../violation.ts';
import { equalKv } from './equal.ts';
import type { SnapshotSample } from './record.ts';
import type { Truth } from './truth.ts';

export function checkSnapshot(truth: Truth, { file, floor }: SnapshotSample): void {
  const keys = new Map<string, KeyValue>();
  let revision = 1;
  for (const records = new BoltFile(bytesSource(file)).bucket(encodeUtf8('key'))!; records.next();) {
    const { buf, keyStart, keyEnd, valueEnd } = records;
    revision = Number(new DataView(buf.buffer, buf.byteOffset + keyStart).getBigUint64(0));
    const kv = KeyValue.decode(copyOf(buf, keyEnd, valueEnd));
    if (kv.version === 0) keys.delete(decodeLatin1(kv.key));
    else keys.set(decodeLatin1(kv.key), kv);
  }
  demand(revision >= floor, () => `a snapshot ends at revision ${revision}, but its member had ${floor}`);
  const state = truth.states[revision];
  demand(
    state?.size === keys.size &&
      [...keys].every(([name, kv]) => state.has(name) && equalKv(kv, state.get(name)!)),
    () => `a snapshot at revision ${revision} has other keys than that revision had`,
  );
}
