/** Deliberately faulty backends, inserted between a correct member and its records. */
import type { BackendTransaction, ReplaceableBackend, Table } from '../../../store/mvcc/index.ts';

export type Change = readonly [Table, Uint8Array, Uint8Array | undefined];

export function writeChanges(tx: BackendTransaction, changes: readonly Change[]): void {
  for (const [table, key, value] of changes) {
    if (value === undefined) tx.delete(table, key);
    else tx.put(table, key, value);
  }
}

export function backendWith(
  inner: ReplaceableBackend,
  commit: ReplaceableBackend['commit'],
): ReplaceableBackend {
  return {
    get: (table, key) => inner.get(table, key),
    scan: (table, from, to, visit) => inner.scan(table, from, to, visit),
    commit,
    snapshot: () => inner.snapshot(),
    size: () => inner.size(),
    close: () => inner.close(),
    stage: () => inner.stage(),
    leftover: () => inner.leftover(),
  };
}

export function collect(fill: (tx: BackendTransaction) => void): Change[] {
  const changes: Change[] = [];
  fill({
    put: (table, key, value) => changes.push([table, key, value]),
    delete: (table, key) => changes.push([table, key, undefined]),
  });
  return changes;
}

/** Commits the applied index and the records that it covers in two separate transactions. */
export function splitCommit(indexFirst: boolean): (inner: ReplaceableBackend) => ReplaceableBackend {
  return (inner) =>
    backendWith(inner, async (fill) => {
      const changes = collect(fill);
      const isFirst = ([table]: Change): boolean => (table === 'key') !== indexFirst;
      const halves = [changes.filter(isFirst), changes.filter((change) => !isFirst(change))];
      await Promise.all(halves.map((half) => inner.commit((tx) => writeChanges(tx, half))));
    });
}
