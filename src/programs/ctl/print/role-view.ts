import { prefixEnd } from '../../../clients/client/index.ts';
import { AuthRoleGetResponse, type Permission, PermissionType } from '../../../rpc/wire/index.ts';
import { goQuoted } from '../../tool/go-text.ts';
import type { Output } from '../../tool/output.ts';
import { field, headerFields } from './fields.ts';
import { messageFormats, type View } from './view.ts';

export function roleView(role: string, response: AuthRoleGetResponse): View {
  const lines = (out: Output, title: string, other: PermissionType): void => {
    out.line(title);
    for (const permission of response.perm) {
      if (permission.permType !== other) out.line('\t', ...rangeParts(permission));
    }
  };
  return {
    ...messageFormats(AuthRoleGetResponse, response),
    simple(out) {
      out.line(`Role ${role}`);
      lines(out, 'KV Read:', PermissionType.WRITE);
      lines(out, 'KV Write:', PermissionType.READ);
    },
    fields(out) {
      headerFields(out, response.header);
      for (const { permType, key, rangeEnd } of response.perm) {
        field(out, 'PermType', ` ${nameOf(permType)}`);
        field(out, 'Key', goQuoted(key));
        field(out, 'RangeEnd', goQuoted(rangeEnd));
      }
    },
  };
}

type Parts = readonly (string | Uint8Array)[];

function rangeParts({ key, rangeEnd }: Permission): Parts {
  if (rangeEnd.length === 0) return [key];
  const isPrefix = Buffer.compare(prefixEnd(key), rangeEnd) === 0;
  const end = isOpen(rangeEnd) ? ['<open ended>'] : [rangeEnd, ')'];
  return ['[', key, ', ', ...end, ...(isPrefix ? [' (prefix ', key, ')'] : [])];
}

export function isOpen(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}

function nameOf(type: number): string {
  return Object.entries(PermissionType).find(([, number]) => number === type)?.[0] ?? String(type);
}
