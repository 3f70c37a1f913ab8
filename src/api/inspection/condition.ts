/** A member's condition in the form that clients get. */
import type { Condition } from '../../lifecycle/index.js';
import { crc32c, encodeUtf8 } from '../../stdx/index.js';
import type { MemberCondition } from '../../wire/index.js';

export function conditionMessage(condition: Condition): MemberCondition {
  const { name, phase, reason, clusterId = '', memberId = '', history = '', copies } = condition;
  const wanted = [...(condition.wanted ?? [])].sort();
  const digest = (crc32c(encodeUtf8(wanted.join())) >>> 0).toString(16).padStart(8, '0');
  return {
    name,
    phase,
    reason,
    clusterId,
    memberId,
    history,
    // A member with several peer URLs is listed once for each.
    wantedCount: new Set(wanted.map((each) => each.split('=')[0])).size,
    wantedDigest: wanted.length === 0 ? '' : digest,
    wanted,
    forced: condition.isForced,
    conflicts: condition.conflicts.map(({ kind, text }) => ({ kind, text })),
    copies: copies.count,
    copyBytes: copies.bytes,
    recoveries: condition.recoveries,
  };
}

/** What everyone may know: what the metrics tell, and the reason. */
export function publicCondition(condition: MemberCondition): MemberCondition {
  return { ...condition, wanted: [], conflicts: condition.conflicts.map(({ kind }) => ({ kind, text: '' })) };
}
