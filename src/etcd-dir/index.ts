export { EtcdDataError } from './errors.js';
export { type EtcdDatabase, readEtcdDatabase, writeAgreement } from './etcd-database.js';
export { type EtcdLog, isEtcdLogFile, readEtcdLog } from './etcd-log.js';
export { FIRST_LOG_FILE, newEtcdLog, newEtcdSnapshot, type Promises } from './new-etcd-log.js';
export {
  confStateOf,
  matchParts,
  openEtcdDatabase,
  type TakenLog,
  takeState,
  unneededUpTo,
} from './take-over.js';
