/** Decisions that a sole voter makes alone. */
import type { RaftNode } from '../../raft/index.ts';
import type { StateMachine } from '../../store/state-machine/index.ts';

/** True if the configuration as applied here has this member as its one voter. */
export function isSoleVoter(machine: StateMachine, memberId: bigint): boolean {
  const { voters, votersOutgoing } = machine.confState;
  return voters.length === 1 && votersOutgoing.length === 0 && voters[0] === memberId;
}

/** A sole voter is its own quorum. If it leads and has applied all committed entries, its state is up to date. */
export function holdsNewestState(node: RaftNode, machine: StateMachine, memberId: bigint): boolean {
  return (
    node.role === 'leader' &&
    machine.appliedTerm === node.term &&
    machine.appliedIndex === node.commitIndex &&
    isSoleVoter(machine, memberId)
  );
}
