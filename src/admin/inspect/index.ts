/**
 * Lists, searches and measures the keys of a cluster and reads their history, for the console and for commands such as
 * `quoinctl ls`, `find` and `du`. Start with `inspector.ts`. It uses Quoin's inspection service if the server has it.
 * Otherwise, as with etcd, it gets the same results from range requests (`by-ranges.ts`) and watches (`by-watch.ts`).
 * `grants.ts` works out which keys a user may read and write.
 */
export {
  decidingGrant,
  type Grant,
  grantsOfRole,
  grantsOfUser,
  readableSpans,
  writableSpans,
} from './grants.ts';
export { Inspector } from './inspector.ts';
export { readLeases } from './leases.ts';
export type { InspectedRpcs } from './ports.ts';
export { UsageSum } from './usage-sum.ts';
export { prefixOf, writersSince } from './writers.ts';
