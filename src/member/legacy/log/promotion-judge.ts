/**
 * Only the leader knows a learner's progress. A follower proposes a promotion like any other change, and the leader
 * writes its verdict into the entry. The result then arrives through the log, whichever member was asked.
 */

import { EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.js';
import {
  decodeConfChange,
  EntryKind,
  encodeConfChange,
  type ProposedEntry,
  type RaftNode,
} from '../../../raft/index.js';
import { MemberChange, MemberChangeVerdict, Reason } from '../../../rpc/wire/index.js';
import type { StateMachine } from '../../../store/state-machine/index.js';
import { promotionRefusal } from '../../server/index.js';

/** An entry that changes nothing. */
const NOTHING: ProposedEntry = { kind: EntryKind.NORMAL, data: EMPTY_BYTES };

export class PromotionJudge {
  readonly #node: RaftNode;
  readonly #machine: StateMachine;
  readonly #isStrict: boolean;

  constructor(node: RaftNode, machine: StateMachine, isStrict: boolean) {
    this.#node = node;
    this.#machine = machine;
    this.#isStrict = isStrict;
  }

  /** On the leader, adds its verdict to each promotion among the entries. */
  judge(entries: readonly ProposedEntry[]): readonly ProposedEntry[] {
    if (this.#node.role !== 'leader') return entries;
    let judged: ProposedEntry[] | undefined;
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i]!;
      if (entry.kind === EntryKind.NORMAL) continue;
      judged ??= [...entries];
      judged[i] = this.#judgeOne(entry);
    }
    return judged ?? entries;
  }

  /** An entry that no member of this version proposes would stop all members once applied: it becomes an empty one. */
  #judgeOne(entry: ProposedEntry): ProposedEntry {
    try {
      const change = decodeConfChange(entry.kind, entry.data);
      const context = MemberChange.decode(change.context);
      const [step] = change.changes;
      if (entry.kind !== EntryKind.CONF_CHANGE || step === undefined) return NOTHING;
      const verdict = context.isPromotion ? this.#verdictOn(step.nodeId) : MemberChangeVerdict.NONE;
      if (verdict === context.verdict) return entry;
      const judged = { ...change, context: MemberChange.toBytes({ ...context, verdict }) };
      return { kind: entry.kind, data: encodeConfChange(judged, true) };
    } catch (error) {
      if (error instanceof MalformedError) return NOTHING;
      throw error;
    }
  }

  #verdictOn(id: bigint): MemberChangeVerdict {
    const refusal = promotionRefusal(this.#node, this.#machine.cluster, id, this.#isStrict);
    if (refusal === undefined) return MemberChangeVerdict.NONE;
    return refusal === Reason.LEARNER_NOT_READY
      ? MemberChangeVerdict.LEARNER_NOT_READY
      : MemberChangeVerdict.NOT_ENOUGH_STARTED;
  }
}
