/** Only a member's memory may be ahead of its log (docs/decisions/0023-a-stalled-disk.md). */
import { DamageError } from '../../../base/stdx/index.ts';
import type { MemoryStorage } from '../../../raft/index.ts';
import type { BackendReader } from '../../../store/mvcc/index.ts';
import { readStatePoint, type StatePoint } from '../../../store/state-machine/index.ts';
import { CRC32C, verifiedView } from '../../../store/storage/index.ts';
import { demand } from '../violation.ts';

/** The entries that the start has read from the log's files, or whose write has completed since. */
export type DurableLog = Pick<MemoryStorage, 'firstIndex' | 'lastIndex' | 'term'>;

/** Returns undefined if the backend is empty, or if injected damage hides its position. */
function positionOf(stored: BackendReader): StatePoint | undefined {
  try {
    return readStatePoint(verifiedView(stored, { checksum: CRC32C, path: 'db' }).reader);
  } catch (error) {
    if (error instanceof DamageError) return undefined;
    throw error;
  }
}

/** The durable log must have the last entry that the backend has stored, with its term, or a later snapshot. */
export function checkBackend(name: string, stored: BackendReader, log: DurableLog): void {
  const position = positionOf(stored);
  if (position === undefined || position.index < log.firstIndex() - 1) return;
  const { index, term } = position;
  const entry = `the backend of ${name} has entry ${index} of term ${term}`;
  demand(index <= log.lastIndex(), () => `${entry}, but its durable log ends at ${log.lastIndex()}`);
  demand(log.term(index) === term, () => `${entry}, but its durable log has one of term ${log.term(index)}`);
}
