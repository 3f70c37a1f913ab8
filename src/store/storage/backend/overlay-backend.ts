/**
 * A backend that keeps its changes in memory on top of read-only records. It shows the state that a log leads to
 * without writing to the data directory.
 */

import { compareBytes, decodeLatin1 } from '../../../base/stdx/index.ts';
import type { Backend, BackendReader, BackendSnapshot, BackendTransaction, Table } from '../../mvcc/index.ts';

interface Change {
  readonly key: Uint8Array;
  /** Undefined: deleted. */
  readonly value: Uint8Array | undefined;
}

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

class ChangedTable {
  readonly #changes = new Map<string, Change>();
  /** In key order; undefined after a change. */
  #sorted: readonly Change[] | undefined;

  set(key: Uint8Array, value: Uint8Array | undefined): void {
    this.#changes.set(decodeLatin1(key), { key: key.slice(), value: value?.slice() });
    this.#sorted = undefined;
  }

  find(key: Uint8Array): Change | undefined {
    return this.#changes.size === 0 ? undefined : this.#changes.get(decodeLatin1(key));
  }

  between(from: Uint8Array, to: Uint8Array | undefined): readonly Change[] {
    this.#sorted ??= [...this.#changes.values()].sort((a, b) => compareBytes(a.key, b.key));
    return this.#sorted.filter(
      ({ key }) => compareBytes(key, from) >= 0 && (to === undefined || compareBytes(key, to) < 0),
    );
  }
}

export class OverlayBackend implements Backend {
  readonly #base: BackendReader;
  readonly #tables = new Map<Table, ChangedTable>();

  constructor(base: BackendReader) {
    this.#base = base;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    const change = this.#tables.get(table)?.find(key);
    return change === undefined ? this.#base.get(table, key) : change.value;
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    const changes = this.#tables.get(table)?.between(from, to) ?? [];
    let next = 0;
    let isWanted = true;
    const show = ({ key, value }: Change): boolean => {
      isWanted = value === undefined || visit(key, value);
      return isWanted;
    };
    this.#base.scan(table, from, to, (key, value) => {
      for (; next < changes.length; next++) {
        const order = compareBytes(changes[next]!.key, key);
        if (order > 0) break;
        if (!show(changes[next]!)) return false;
        if (order === 0) {
          next++;
          return true;
        }
      }
      return show({ key, value });
    });
    while (isWanted && next < changes.length) show(changes[next++]!);
  }

  commit(fill: (tx: BackendTransaction) => void): Promise<void> {
    fill({
      put: (table, key, value) => this.#changed(table).set(key, value),
      delete: (table, key) => this.#changed(table).set(key, undefined),
    });
    return Promise.resolve();
  }

  /** This view also shows later commits, which is safe because there is only one reader. */
  snapshot(): BackendSnapshot {
    return { get: (...args) => this.get(...args), scan: (...args) => this.scan(...args), close: () => {} };
  }

  size(): { readonly allocatedBytes: number; readonly inUseBytes: number } {
    return { allocatedBytes: 0, inUseBytes: 0 };
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #changed(table: Table): ChangedTable {
    let changed = this.#tables.get(table);
    if (changed === undefined) this.#tables.set(table, (changed = new ChangedTable()));
    return changed;
  }
}
