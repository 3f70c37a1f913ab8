/**
 * Members announce what they understand beyond etcd's protocol, in the request for a stream and in the response to it. The list
 * holds for that stream alone. A peer has either all of Quoin's extensions, or gets only etcd's protocol.
 */
export const FEATURES_HEADER = 'x-quoin-features';

/** Release 0.10 looks for each of these words. */
export const REQUEST_FEATURES = 'failover,priority,locks,stalls,detours';
export const RESPONSE_FEATURES = 'renewals,detours';

/** The extensions are bound and repeated proposals, notices, batches of renewals, large probes and relays. */
export function hasExtensions(header: (name: string) => string | undefined): boolean {
  return (header(FEATURES_HEADER) ?? '').split(',').includes('detours');
}
