/**
 * Quoin's own version. `API_VERSION` is the etcd release whose API it implements: clients choose features by
 * it, so it is raised only when all that the release added works.
 */
export const QUOIN_VERSION = '0.10.0';
export const API_VERSION = '3.6.0';
