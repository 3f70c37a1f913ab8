/** The gallery, in the order in which it is shown. */
import { UNSYNCED } from './disks.ts';
import {
  CHECK_QUORUM,
  DISRUPTIVE,
  FORGOTTEN_VOTE,
  PRE_VOTE,
  SHORTER_LOG,
  SPLIT_VOTE,
  TRANSFER,
} from './elections.ts';
import { ARBITER, FAILOVER } from './failover.ts';
import { FIGURE_7, FIGURE_8, HASTY, SNAPSHOT } from './logs.ts';
import { EVEN_SIZE, JOINT_CONSENSUS, LEARNER, NO_PROGRESS } from './members.ts';
import { BRIDGE, ONE_WAY } from './network.ts';
import { LEASE_CLOCK, READ_INDEX, STALE_LEADER_READ } from './reads.ts';
import type { Scenario } from './scenario.ts';

export const SCENARIOS: readonly Scenario[] = [
  SPLIT_VOTE,
  PRE_VOTE,
  DISRUPTIVE,
  CHECK_QUORUM,
  FAILOVER,
  ARBITER,
  FIGURE_7,
  FIGURE_8,
  STALE_LEADER_READ,
  READ_INDEX,
  LEASE_CLOCK,
  LEARNER,
  JOINT_CONSENSUS,
  TRANSFER,
  SNAPSHOT,
  BRIDGE,
  ONE_WAY,
  UNSYNCED,
  FORGOTTEN_VOTE,
  SHORTER_LOG,
  HASTY,
  EVEN_SIZE,
  NO_PROGRESS,
];
