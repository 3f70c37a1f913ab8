/** A member's condition in the form that clients get. */

import { crc32c, encodeUtf8 } from '../../../base/stdx/index.ts';
import { asCondition, type MemberCondition } from '../../../rpc/wire/index.ts';
import { type Condition, parseReport } from '../../lifecycle/index.ts';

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
    memoryNeededBytes: condition.memoryNeededBytes ?? 0,
    rotation: condition.rotation ?? '',
  };
}

/** The condition in the header that a peer sends while it does not run. Undefined if there is none, or it is malformed. */
export function conditionInHeader(header: string | undefined): MemberCondition | undefined {
  const condition = parseReport(header)?.condition;
  try {
    return condition && asCondition(conditionMessage(condition));
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return undefined;
  }
}

/** What everyone may know: what the metrics tell, and the reason. */
export function publicCondition(condition: MemberCondition): MemberCondition {
  return { ...condition, wanted: [], conflicts: condition.conflicts.map(({ kind }) => ({ kind, text: '' })) };
}
