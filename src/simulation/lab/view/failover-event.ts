/** The lines about failover that the Lab adds to Raft's trace. */
import { formatTrace, type NodeId, type Role, type TraceEvent } from '../../../raft/index.ts';

export type FailoverEvent = { readonly id: NodeId; readonly term: number } & (
  | { readonly kind: 'leader-lost'; readonly reason: 'leader-refuses' | 'leader-silent' }
  | { readonly kind: 'election-postponed' }
  | { readonly kind: 'election-started-early' }
  | { readonly kind: 'role-changed'; readonly role: Role; readonly reason: 'majority-lost-leader' }
  | { readonly kind: 'proposal-repeated'; readonly lostTerm: number }
);

export type LabTraceEvent = TraceEvent | FailoverEvent;

export function formatLabTrace(event: LabTraceEvent): string {
  const who = `${event.id.toString(16)}@${event.term}`;
  switch (event.kind) {
    case 'leader-lost':
      return `${who} lost its leader: ${event.reason}`;
    case 'election-postponed':
      return `${who} postponed its election timeout`;
    case 'election-started-early':
      return `${who} started an election early`;
    case 'proposal-repeated':
      return `${who} repeated a proposal of term ${event.lostTerm}`;
    case 'role-changed':
      return event.reason === 'majority-lost-leader'
        ? `${who} became ${event.role}: ${event.reason}`
        : formatTrace(event);
    default:
      return formatTrace(event);
  }
}
