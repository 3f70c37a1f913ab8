/**
 * The audit log, which records who made which request, and with what outcome. It never records values, passwords or
 * tokens.
 *
 * Start with `audited-services.ts`, which wraps the gRPC services. `rules.ts` says which fields are recorded for each
 * RPC, and `audit-log.ts` numbers the lines and writes them in batches.
 */

export { AuditLog, type AuditLogParts } from './audit-log.ts';
export { type AuditedMember, audited } from './audited-services.ts';
