/**
 * The cluster file, and the keys that are derived from its secret. The file and the derivations are a stored format,
 * which docs/reference/files.md describes.
 *
 * Start with `cluster-file.ts`. `derived.ts` turns the secret into keys, and `certificates.ts` issues certificates
 * with them.
 */
export { authorityPem, type IssuedTls, isAuthorityOf, issueTls } from './certificates.ts';
export {
  type ClusterFile,
  ClusterFileError,
  clusterFileText,
  newClusterFile,
  newToken,
  parseClusterFile,
  readClusterFile,
} from './cluster-file.ts';
export { type Authority, backupKeysOf, recordKeysOf, rootPasswordOf } from './derived.ts';
