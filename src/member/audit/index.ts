export { AuditLog, type AuditLogParts } from './audit-log.js';
export { type AuditedMember, audited } from './audited-services.js';
