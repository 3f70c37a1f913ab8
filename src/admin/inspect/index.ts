export {
  decidingGrant,
  type Grant,
  grantsOfRole,
  grantsOfUser,
  readableSpans,
  writableSpans,
} from './grants.js';
export { Inspector } from './inspector.js';
export type { InspectedRpcs } from './ports.js';
export { UsageSum } from './usage-sum.js';
export { prefixOf, writersSince } from './writers.js';
