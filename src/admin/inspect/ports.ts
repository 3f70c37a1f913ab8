import type { Rpcs } from '../../clients/client/index.ts';

/** The calls that inspection makes. `watch` is needed only for a server without the inspection service. */
export type InspectedRpcs = Pick<Rpcs, 'kv' | 'lease' | 'auth' | 'inspection'> & Partial<Pick<Rpcs, 'watch'>>;

/** Resolves after the given time. */
export type Sleep = (ms: number) => Promise<void>;
