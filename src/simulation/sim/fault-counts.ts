/** Faults that were really injected in a run: a simulation without any proves nothing. */
export interface FaultCounts {
  powerFailures: number;
  kills: number;
  gracefulStops: number;
  /** All machines at once. */
  clusterCrashes: number;
  leaderCrashes: number;
  /** Processes that exited because a write, a sync or a commit failed. */
  memberStops: number;
  failedStarts: number;
  /** Processes that exited because the member was removed. */
  removedStops: number;
  /** Starts that found an unfinished write at the end of the log. */
  tornTails: number;
  diskErrors: number;
  backendErrors: number;
  diskFullPeriods: number;
  diskFullRetries: number;
  slowDiskPeriods: number;
  stalls: number;
  /** Crashes and stops during a stall, and those of members that had applied more than their log held. */
  stallCrashes: number;
  crashesAheadOfLog: number;
  pauses: number;
  clockChanges: number;
  membersAdded: number;
  membersPromoted: number;
  membersRemoved: number;
  disksLost: number;
  damages: number;
  repairs: number;
  resizes: number;
  /** Times that machines were taken away without a new size. */
  takeAways: number;
  mistakes: number;
  /** The members' own actions. */
  dataSetAside: number;
  copiesDeleted: number;
  /** Runs in which lost disks cost the majority, so that the cluster did not have to heal. */
  majoritiesLost: number;
  leaderMoves: number;
  /** Times that followers were told wrongly that their leader had died. */
  falseReports: number;
  /** Times that all connections of a machine were reset. */
  resets: number;
  starvations: number;
  /** Members that opened with the failover of etcd. */
  rollbacks: number;
  /** Members that opened without what only Quoin stores about leases. */
  conversions: number;
  /** Crashes that a step of a failover has triggered. */
  stepCrashes: number;
  repeatedProposals: number;
  /** Runs whose members have leader priorities, and the handovers for them. */
  runsWithPriorities: number;
  priorityHandovers: number;
  /** Single links that broke, and the detours that members have logged. */
  brokenLinks: number;
  detours: number;
  partitions: number;
  clogs: number;
  flaps: number;
  messages: number;
  messagesLost: number;
  messagesDoubled: number;
  snapshotsSent: number;
  snapshotsBroken: number;
  snapshotsDelivered: number;
  /** What small memory and maintenance have led to. */
  autoCompactions: number;
  alarmsDisarmed: number;
  withdrawals: number;
  returns: number;
  responseFiles: number;
  watchersRefused: number;
  defragmentations: number;
  snapshotsDownloaded: number;
}

export function noFaults(): FaultCounts {
  return {
    powerFailures: 0,
    kills: 0,
    gracefulStops: 0,
    clusterCrashes: 0,
    leaderCrashes: 0,
    memberStops: 0,
    failedStarts: 0,
    removedStops: 0,
    tornTails: 0,
    diskErrors: 0,
    backendErrors: 0,
    diskFullPeriods: 0,
    diskFullRetries: 0,
    slowDiskPeriods: 0,
    stalls: 0,
    stallCrashes: 0,
    crashesAheadOfLog: 0,
    pauses: 0,
    clockChanges: 0,
    membersAdded: 0,
    membersPromoted: 0,
    membersRemoved: 0,
    disksLost: 0,
    damages: 0,
    repairs: 0,
    resizes: 0,
    takeAways: 0,
    mistakes: 0,
    dataSetAside: 0,
    copiesDeleted: 0,
    majoritiesLost: 0,
    leaderMoves: 0,
    falseReports: 0,
    resets: 0,
    starvations: 0,
    rollbacks: 0,
    conversions: 0,
    stepCrashes: 0,
    repeatedProposals: 0,
    runsWithPriorities: 0,
    priorityHandovers: 0,
    brokenLinks: 0,
    detours: 0,
    partitions: 0,
    clogs: 0,
    flaps: 0,
    messages: 0,
    messagesLost: 0,
    messagesDoubled: 0,
    snapshotsSent: 0,
    snapshotsBroken: 0,
    snapshotsDelivered: 0,
    autoCompactions: 0,
    alarmsDisarmed: 0,
    withdrawals: 0,
    returns: 0,
    responseFiles: 0,
    watchersRefused: 0,
    defragmentations: 0,
    snapshotsDownloaded: 0,
  };
}
