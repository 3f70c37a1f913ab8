/** The version that all members of a cluster with members of etcd's speak: agreed upon through the log. */
import type { BackendReader, BackendTransaction } from '../mvcc/index.js';
import { decodeUtf8, encodeUtf8 } from '../stdx/index.js';

const KEY = encodeUtf8('cluster_version');
const VERSION = /^3\.(\d+)\.\d+$/;

/** The first one that new clusters agree upon, so that members of etcd's can join whatever their version is. */
const FIRST_VERSION = '3.5.0';

export class AgreedVersion {
  #text = '';
  #minor = 0;
  #isChanged = false;
  readonly #willAgree: () => boolean;

  /** `willAgree`: the members are going to, if they have not. */
  constructor(willAgree: () => boolean = () => false) {
    this.#willAgree = willAgree;
  }

  /** `major.minor.patch`; empty until the leader has looked around. */
  get text(): string {
    return this.#text;
  }

  /** Of 3.x, x; 0 while there is none. */
  get minor(): number {
    return this.#minor;
  }

  /** The cluster's version according to members of `version`: its minor release, if they agree upon none. */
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
