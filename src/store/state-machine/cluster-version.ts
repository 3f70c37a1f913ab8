/** The cluster version under etcd's protocol, which is replicated through the log. */

import { decodeUtf8, encodeUtf8 } from '../../base/stdx/index.ts';
import type { BackendReader, BackendTransaction } from '../mvcc/index.ts';

const KEY = encodeUtf8('cluster_version');
const VERSION = /^3\.(\d+)\.\d+$/;

/** The initial version of a new cluster, chosen so that etcd members of any supported version can join. */
const FIRST_VERSION = '3.5.0';

export class AgreedVersion {
  #text = '';
  #minor = 0;
  #isChanged = false;
  readonly #willAgree: () => boolean;

  /** `willAgree` returns true if the cluster has decided or will decide on a version. */
  constructor(willAgree: () => boolean = () => false) {
    this.#willAgree = willAgree;
  }

  /** The version as `major.minor.patch`, or empty until the leader has polled the members. */
  get text(): string {
    return this.#text;
  }

  /** The x of version 3.x, or 0 while there is no version. */
  get minor(): number {
    return this.#minor;
  }

  /** Returns the cluster version. If the cluster does not decide on one, that is the minor release of `version`. */
  orOf(version: string): string {
    if (this.text !== '') return this.text;
    return this.#willAgree() ? FIRST_VERSION : version.replace(/\.\d+$/, '.0');
  }

  #set(text: string): void {
    this.#text = text;
    this.#minor = Number(VERSION.exec(text)?.[1] ?? 0);
  }

  apply(version: string): void {
    this.#set(version);
    this.#isChanged = true;
  }

  restore(backend: BackendReader): void {
    const stored = backend.get('meta', KEY);
    this.#set(stored === undefined ? '' : decodeUtf8(stored, 0, stored.length));
    this.#isChanged = false;
  }

  write(tx: BackendTransaction): void {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    tx.put('meta', KEY, encodeUtf8(this.text));
  }
}
