/** Keys that look like those of a small shop on Kubernetes. */

import { concatBytes, encodeUtf8 } from '../../../src/base/stdx/index.ts';
import type { connect } from '../../../src/programs/exports/client.ts';
import { varint } from '../../support/harness/index.ts';

type Field = readonly [number: number, value: string | number | Uint8Array];

function message(...fields: readonly Field[]): Uint8Array {
  return concatBytes(
    fields.flatMap(([number, value]) => {
      if (typeof value === 'number') return [varint(BigInt(number * 8)), varint(BigInt(value))];
      const bytes = typeof value === 'string' ? encodeUtf8(value) : value;
      return [varint(BigInt(number * 8 + 2)), varint(BigInt(bytes.length)), bytes];
    }),
  );
}

/** A pod in Kubernetes' protobuf, or the same bytes as an object of another kind. */
export function kubernetesObject(name: string, apiVersion = 'v1', kind = 'Pod'): Uint8Array {
  const labels = message([1, 'app'], [2, 'web']);
  const metadata = message([1, name], [2, ''], [3, 'shop'], [8, message([1, 1_790_000_000])], [11, labels]);
  const limits = message([1, message([1, 'memory'], [2, message([1, '256Mi'])])]);
  const probe = message([1, message([2, message([1, '/healthz'], [2, message([1, 0], [2, 8080])])])]);
  const container = message(
    [1, 'web'],
    [2, 'nginx:1.27'],
    [6, message([3, 8080], [4, 'TCP'])],
    [8, limits],
    [10, probe],
  );
  const object = message(
    [1, metadata],
    [2, message([2, container], [10, 'node-3'])],
    [3, message([1, 'Running'])],
  );
  return concatBytes([encodeUtf8('k8s\0'), message([1, message([1, apiVersion], [2, kind])], [2, object])]);
}

export const PAY = (limit: number): string =>
  `{"currency":"EUR","limit":${limit},"retries":3,"providers":["card","sepa"],"account":12345678901234567890}`;

export async function writeSampleData(client: ReturnType<typeof connect>): Promise<void> {
  const put = (key: string, value: string | Uint8Array, lease = 0n) =>
    client.rpc.kv.put({
      key: encodeUtf8(key),
      value: typeof value === 'string' ? encodeUtf8(value) : value,
      lease,
    });
  const many = (count: number, write: (i: number) => Promise<unknown>) =>
    Promise.all(Array.from({ length: count }, (_, i) => write(i)));
  await many(600, (i) =>
    put(`/registry/events/shop/web-${i}.17f${i}`, 'Pulled image nginx:1.27 '.repeat(20)),
  );
  await many(40, (i) => put(`/registry/pods/shop/web-${i}`, kubernetesObject(`web-${i}`)));
  await many(214, (i) => put(`/app/v1/route-${i}`, `backend-${i % 7}`));
  await put('/registry/secrets/shop/db', 'hunter2');
  await put('/registry/configmaps/shop/tls', 'k8s:enc:aescbc:v1:key1:\u0001\u0002');
  const { id } = await client.rpc.lease.grant({ ttl: 600 });
  await many(3, (i) => put(`/services/web/10.0.0.${i + 1}`, '{"port":8080}', id));
  await put('/app/logo', Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0, 0xff, 0xfe));
  await put('/app/pay', PAY(20));
  await put('/app/flags', 'checkout: on\nsearch: off');
  await put('/app/pay', PAY(50));
  await client.rpc.kv.deleteRange({ key: encodeUtf8('/app/v1/'), rangeEnd: encodeUtf8('/app/v10') });
}
