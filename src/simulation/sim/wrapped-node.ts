/** Intercepts the calls between a member and its raft node. Probes observe them, and mutants change them. */
import { type RaftEvent, RaftNode, type StepResult, type Update } from '../../raft/index.ts';

export interface NodeWrapper {
  /** The event that the node takes in the place of `event`. */
  before?(event: RaftEvent): RaftEvent;
  /** `lastIndex`: the end of the log before the event. */
  after?(event: RaftEvent, result: StepResult, lastIndex: number): void;
  /** The update that the member gets in the place of `update`. */
  update?(update: Update): Update;
}

export class WrappedNode extends RaftNode {
  /** The innermost first. */
  readonly #wrappers: NodeWrapper[] = [];

  /** Puts `wrapper` around the node and all its wrappers so far. */
  wrap(wrapper: NodeWrapper): void {
    this.#wrappers.push(wrapper);
  }

  override step(event: RaftEvent): StepResult {
    const { lastIndex } = this;
    const wrappers = this.#wrappers;
    let changed = event;
    for (let i = wrappers.length - 1; i >= 0; i--) changed = wrappers[i]!.before?.(changed) ?? changed;
    const result = super.step(changed);
    for (const wrapper of wrappers) wrapper.after?.(changed, result, lastIndex);
    return result;
  }

  override takeUpdate(): Update {
    let update = super.takeUpdate();
    for (const wrapper of this.#wrappers) update = wrapper.update?.(update) ?? update;
    return update;
  }
}
