/** Periodically logs that the member is not ready. A start waits for a quorum, however long that takes. */

import { durationText, type LogSink, Reworded, type Timer } from '../../base/platform/index.ts';
import { Reason } from '../../rpc/wire/index.ts';
import type { Closing } from '../lifecycle/index.ts';
import { type Member, OLD_PROTOCOL_REMEDY } from '../server/index.ts';

const WAITS_FOR_SWITCH =
  'the log has the format of Quoin 0.1, so this member serves only after the cluster has switched to the current one';
const SWITCH_DETAIL = `the switch is automatic once enough members run this release, and may need all of them; if a member is lost and another is far behind, let that one catch up on 0.9 first; if older members are running, ${OLD_PROTOCOL_REMEDY}`;

/** Resolves when the member is ready, or when closing begins before that. */
export async function startPatiently(
  member: Member,
  log: LogSink,
  closing: Closing,
  comparesFirst: boolean,
): Promise<void> {
  if (closing.hasBegun) return;
  let timer: Timer | undefined;
  const closed = new Promise<void>((resolve) => {
    closing.add(() => {
      timer?.cancel();
      resolve();
    });
  });
  const watch = (): void => {
    if (!member.machine.protocol.usesEtcdFormat) log.log('warn', WAITS_FOR_SWITCH, { detail: SWITCH_DETAIL });
    timer = member.clock.setTimer(member.requestTimeoutMs, () => {
      log.log('warn', Reworded.NOT_PUBLISHED, {
        'local-member-id': member.options.memberId,
        'publish-timeout': durationText(member.requestTimeoutMs),
        leader: member.leader,
        error: (member.hasLeader ? Reason.TIMEOUT : Reason.NO_LEADER).message,
      });
      watch();
    });
  };
  watch();
  await Promise.race([member.start(), closed]);
  timer?.cancel();
  if (closing.hasBegun) return;
  const { options } = member;
  log.log('info', 'published local member to cluster through raft', {
    'local-member-id': options.memberId,
    'local-member-attributes': `{Name:${options.name} ClientURLs:[${options.clientUrls.join(' ')}]}`,
    'cluster-id': options.clusterId,
    'publish-timeout': durationText(member.requestTimeoutMs),
  });
  if (!comparesFirst) return;
  log.log('info', 'starting initial corruption check', { 'local-member-id': options.memberId });
  await Promise.race([
    new Promise<void>((resolve) => member.storageChecks.comparison.check(resolve)),
    closed,
  ]);
}
