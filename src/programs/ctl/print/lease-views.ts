/**
 * Prints lease responses. As in etcdctl, the header's fields are inlined in JSON, and protobuf is the header
 * alone.
 */

import { ResponseHeader } from '../../../rpc/wire/index.ts';
import { messageJson, objectJson } from '../../tool/json.ts';
import type { View } from './view.ts';

export function leaseJson(
  header: ResponseHeader | undefined,
  members: Readonly<Record<string, string>>,
): string {
  const head = messageJson(ResponseHeader, header ?? ResponseHeader.create({})).slice(1, -1);
  const rest = objectJson(members).slice(1);
  return head === '' ? `{${rest}` : `{${head},${rest}`;
}

export function headerView(header: ResponseHeader | undefined): Pick<View, 'protobuf'> {
  return { protobuf: () => ResponseHeader.toBytes(header ?? ResponseHeader.create({})) };
}
