export { idOfText } from './effects.js';
export { EtcdEntries, type EtcdEntriesOptions } from './etcd-entries.js';
export { encodeMemberJson, type MemberJson, memberOf, parseMemberJson } from './member-json.js';
export { v2StoreOf } from './v2-store.js';
