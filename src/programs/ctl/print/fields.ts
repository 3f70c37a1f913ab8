/** The lines `"Name" : value` of `--write-out=fields`. */

import type { KeyValue, ResponseHeader } from '../../../rpc/wire/index.ts';
import { goQuoted } from '../../tool/go-text.ts';
import type { Output } from '../../tool/output.ts';

export function field(out: Output, name: string, value: string | number | bigint | boolean): void {
  out.line(`"${name}" : ${value}`);
}

export function headerFields(out: Output, header: ResponseHeader | undefined): void {
  field(out, 'ClusterID', header?.clusterId ?? 0n);
  field(out, 'MemberID', header?.memberId ?? 0n);
  field(out, 'Revision', header?.revision ?? 0);
  field(out, 'RaftTerm', header?.raftTerm ?? 0);
}

/** `prefix` is `Prev` for what was there before. */
export function kvFields(out: Output, prefix: string, kv: KeyValue): void {
  field(out, `${prefix}Key`, goQuoted(kv.key));
  field(out, `${prefix}CreateRevision`, kv.createRevision);
  field(out, `${prefix}ModRevision`, kv.modRevision);
  field(out, `${prefix}Version`, kv.version);
  field(out, `${prefix}Value`, goQuoted(kv.value));
  field(out, `${prefix}Lease`, kv.lease);
}
