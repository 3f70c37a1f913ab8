export { type AssembledMember, assembleMember } from './assemble.js';
export type { AssemblyPorts, BackendHooks, MemberLimits, MemberSettings } from './inputs.js';
