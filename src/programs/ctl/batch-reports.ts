/** What `import` and `undo` say about their transactions. */
import { isSizeRefusal } from '../../admin/key-file/index.ts';
import type { EtcdError } from '../../clients/client/index.ts';

/** For a write whose response is small, so that a refusal for size is one of the request. */
export function mayHaveBeenWritten(error: EtcdError): boolean {
  return error.mayHaveBeenDone && !isSizeRefusal(error);
}

export function splitNote(transactions: number): string {
  return `The cluster accepts only smaller transactions, so this took ${transactions} of them.`;
}
