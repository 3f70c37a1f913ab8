/**
 * The target of a cluster downgrade, which is replicated through the log and reported by Status. It has no other effect
 * here, because Quoin's storage format does not depend on the API version.
 */

import { encodeUtf8 } from '../../base/stdx/index.ts';
import { DowngradeTarget } from '../../rpc/wire/index.ts';
import type { BackendReader, BackendTransaction } from '../mvcc/index.ts';

const DOWNGRADE_KEY = encodeUtf8('downgrade');
const NONE: DowngradeTarget = { enabled: false, version: '' };

export class Downgrade {
  #target = NONE;

  get target(): DowngradeTarget {
    return this.#target;
  }

  apply(target: DowngradeTarget): void {
    this.#target = target.enabled ? target : NONE;
  }

  restore(backend: BackendReader): void {
    const stored = backend.get('meta', DOWNGRADE_KEY);
    this.#target = stored === undefined ? NONE : DowngradeTarget.decode(stored.slice());
  }

  write(tx: BackendTransaction): void {
    if (this.#target.enabled) tx.put('meta', DOWNGRADE_KEY, DowngradeTarget.toBytes(this.#target));
    else tx.delete('meta', DOWNGRADE_KEY);
  }
}
