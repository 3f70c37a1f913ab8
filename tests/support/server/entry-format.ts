import { EtcdEntries } from '../../../src/formats/index.js';
import type { EntryFormat } from '../../../src/server/index.js';

/** etcd's entry format as the given member uses it. */
export function etcdEntries(memberId = 1n): EntryFormat {
  return new EtcdEntries({ memberId, leaseTtlMin: 2, learnersMax: (proposed = 1) => proposed });
}
