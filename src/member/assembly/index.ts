/**
 * Builds a complete member, with its gRPC services and background tasks, from settings, limits and ports. The real
 * server, the simulator, `quoin/testing` and the Raft Lab all use it, so they run the same code.
 *
 * Start with `assembleMember` in `assemble.ts`. `inputs.ts` declares what the caller supplies, `open-store.ts` opens
 * the database, `services.ts` lists the services, and `background-tasks.ts` starts the tasks.
 */

export { type AssembledMember, assembleMember } from './assemble.ts';
export type { AssemblyPorts, BackendHooks, MemberLimits, MemberSettings } from './inputs.ts';
