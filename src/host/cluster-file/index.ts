/**
 * The cluster file, and the keys that are derived from its secret. The file and the derivations are a stored format,
 * which docs/reference/files.md describes.
 *
 * Start with `cluster-file.ts`. `derived.ts` turns the secret into keys, and `certificates.ts` issues certificates
 * with them. `held-file.ts` follows the file during a rotation, and `tool-files.ts` has the files without a secret.
 */
export {
  authorityPem,
  type IssuedTls,
  isAuthorityOf,
  issueLogin,
  issueTls,
  serialPrefixOf,
} from './certificates.ts';
export {
  type ClusterFile,
  clusterFileText,
  newClusterFile,
  newToken,
  parseClusterFile,
  readClusterFile,
  type Secrets,
} from './cluster-file.ts';
export {
  type Authority,
  backupKeyOf,
  backupKeysOf,
  droppedSecretRole,
  hasDropped,
  idOf,
  recordKeysOf,
  rootPasswordOf,
  secretsOf,
} from './derived.ts';
export { ClusterFileError } from './fields.ts';
export { formerPasswordPath, HeldFile, readFormerPassword, USERS_PATH } from './held-file.ts';
export { type Access, accessFileText, backupFileText, readToolFile, type ToolFile } from './tool-files.ts';
