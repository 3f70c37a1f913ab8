/** Response headers. */
import type { ByteWriter } from '../../base/stdx/index.ts';
import { beginLength, endLength } from '../../rpc/wire/index.ts';

/** Writes field 1 of a response: the cluster id, member id, revision and term. The implementation knows the ids. */
export interface HeaderWriter {
  write(out: ByteWriter, revision: number, raftTerm: number): void;
}

/** Writes field 1 of a response inside a transaction, which holds only the revision. */
export function writeInnerHeader(out: ByteWriter, revision: number): void {
  out.byte(0x0a);
  const start = beginLength(out);
  out.intField(3, revision);
  endLength(out, start);
}
