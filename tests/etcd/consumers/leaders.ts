/** These ask through the scenario's client, because the cluster's own calls are refused once authentication is on. */
import assert from 'node:assert/strict';
import { eventually, type MemberProcess } from '../../support/harness/index.ts';
import type { Stage } from './stage.ts';

/** A request that meets a change of the leader may get no response, and is then repeated. */
const CALL_TIMEOUT_MS = 5000;

const at = ({ clientUrl }: MemberProcess) => ({ endpoint: clientUrl, timeoutMs: CALL_TIMEOUT_MS });

/** Waits until all running members follow one of them. */
function leaderOf({ client, cluster }: Stage): Promise<MemberProcess> {
  return eventually(async () => {
    const { running } = cluster;
    const statuses = await Promise.all(running.map((member) => client.maintenance.status(at(member))));
    const leader = running.find((_, i) =>
      statuses.every((each) => each.leader === statuses[i]!.header!.memberId),
    );
    return leader ?? assert.fail('there is no leader');
  });
}

async function lead(stage: Stage, member: MemberProcess): Promise<void> {
  await eventually(async () => {
    const leader = await leaderOf(stage);
    if (leader === member) return true;
    const { header } = await stage.client.maintenance.status(at(member));
    await stage.client.maintenance.moveLeader(header!.memberId, at(leader));
    return false;
  });
}

/** Makes each member the leader in turn and kills it, so that a consumer loses whichever member it has chosen. */
export async function killAsLeaders(
  stage: Stage,
  members: readonly MemberProcess[],
  whileDown: () => Promise<unknown>,
): Promise<void> {
  for (const member of members) {
    await lead(stage, member);
    await member.kill9();
    await leaderOf(stage);
    await whileDown();
    await member.start();
  }
}
