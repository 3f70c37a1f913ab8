/** Kubernetes' write, by hand: with the table codec the clients take as much of the processors as the server. */
import { ByteReader, ByteWriter } from '../src/base/stdx/index.js';
import { beginLength, CompareTarget, endLength } from '../src/rpc/wire/index.js';

const out = new ByteWriter();

function nest(field: number, write: () => void): void {
  out.tag(field, 2);
  const at = beginLength(out);
  write();
  endLength(out, at);
}

/** A TxnRequest that puts `value` if `key` was changed last at `modRevision`. Valid until the next call. */
export function encodeUpdate(key: Uint8Array, modRevision: number, value: Uint8Array): Uint8Array {
  out.reset();
  nest(1, () => {
    out.intField(2, CompareTarget.MOD);
    out.bytesField(3, key);
    out.tag(6, 0);
    out.varint(modRevision);
  });
  nest(2, () =>
    nest(2, () => {
      out.bytesField(1, key);
      out.bytesField(2, value);
    }),
  );
  return out.view();
}

/** Of a TxnResponse {1 header {3 revision}, 2 succeeded}; undefined if it has not succeeded. */
export function revisionOfUpdate(response: Uint8Array): number | undefined {
  const reader = new ByteReader(response);
  let revision = 0;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x10) return reader.bool() ? revision : undefined;
    if (tag !== 0x0a) return undefined;
    for (const end = reader.length() + reader.pos; reader.pos < end; ) {
      const inner = reader.tag();
      if (inner === 0x18) revision = reader.uvarint();
      else reader.skip(inner);
    }
  }
  return undefined;
}
