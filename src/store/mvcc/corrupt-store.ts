import { DamageError } from '../../base/stdx/index.ts';
import type { BackendReader, Table } from './backend.ts';
import { isRevisionKey, mainOfRevisionKey } from './records/revision-key.ts';

/** The backend holds something that no store wrote, or lacks something. The message names the record. */
export class CorruptStoreError extends DamageError {
  override readonly name = 'CorruptStoreError';

  constructor(message: string) {
    super('database', message);
  }
}

/** Names a record for an operator. */
export function describeRecord(table: Table, key: Uint8Array): string {
  if (table === 'key' && key.length >= 17 && isRevisionKey(key.subarray(0, 17))) {
    return `the record at revision ${mainOfRevisionKey(key)}`;
  }
  return `record ${key.subarray(0, 32).toHex()} of the ${table} table`;
}

/** Returns a record of the `key` table that was committed, as a view like that of `get`. */
export function committedRecord(reader: BackendReader, key: Uint8Array): Uint8Array {
  const value = reader.get('key', key);
  if (value !== undefined) return value;
  const problem = `${describeRecord('key', key)} is missing`;
  throw reader.integrity?.report(problem) ?? new CorruptStoreError(problem);
}
