import type { Entry } from '../entry.ts';
import { ENTRY_OVERHEAD_BYTES } from '../limits.ts';

/** An entry's share of the byte limits. */
export const entryBytes = (entry: Entry): number => ENTRY_OVERHEAD_BYTES + entry.data.length;
