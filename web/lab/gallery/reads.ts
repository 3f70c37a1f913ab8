/** Scenarios about reads (thesis 6.4). */
import type { Scenario } from './scenario.ts';
import { FIRST_CAMPAIGN, leads, missing, operation, PLAIN, script, withMutants } from './staging.ts';

const DEPOSED = script(12, 5, PLAIN, [
  FIRST_CAMPAIGN,
  [1200, { kind: 'put', via: 1, key: 'x', value: 'old' }],
  [
    1600,
    {
      kind: 'partition',
      groups: [
        [1, 2],
        [3, 4, 5],
      ],
    },
  ],
  [1700, { kind: 'campaign', member: 3 }],
  [2000, { kind: 'put', via: 3, key: 'x', value: 'new' }],
  [2400, { kind: 'read', via: 1, key: 'x', serializable: false }],
]);

/** Half a second behind the read at member 1. */
const LONG_AFTER_MS = 2800;

export const STALE_LEADER_READ: Scenario = {
  id: 'staleLeaderRead',
  script: DEPOSED,
  startMs: 1500,
  endMs: 2900,
  speed: 0.1,
  look: 1,
  missing: (outcome) =>
    missing(
      [leads(outcome) === 3, 'member 3 leads'],
      [outcome.view.members[0]!.role === 'leader', 'member 1 believes that it does'],
      [operation(outcome, 2)?.status === 'answered', 'the new value is acknowledged'],
      [
        operation(outcome, 3)?.status === 'open' && outcome.view.timeMs > LONG_AFTER_MS,
        'the read has not been answered for long',
      ],
    ),
  broken: {
    script: withMutants(DEPOSED, 'read-without-quorum'),
    endMs: 3400,
    invariants: ['linearizability'],
  },
};

const TO_LAGGING = { from: 1, to: 3, oneWay: true };

/** The link heals during the leader's round of heartbeats, so the read index reaches member 3 before the missing entry. */
const THROUGH_LAGGING = script(13, 3, {}, [
  FIRST_CAMPAIGN,
  [1200, { kind: 'put', via: 1, key: 'x', value: '1' }],
  [1700, { kind: 'cut-link', ...TO_LAGGING }],
  [1800, { kind: 'put', via: 1, key: 'x', value: '2' }],
  [2000, { kind: 'read', via: 3, key: 'x', serializable: false }],
  [2040, { kind: 'heal-link', ...TO_LAGGING }],
]);

export const READ_INDEX: Scenario = {
  id: 'readIndex',
  script: THROUGH_LAGGING,
  startMs: 1650,
  endMs: 2400,
  speed: 0.05,
  look: 3,
  missing: (outcome) => {
    const read = operation(outcome, 3);
    const done = read?.steps.filter(({ ms }) => ms !== undefined).map(({ step }) => step) ?? [];
    const msOf = (name: string): number => read?.steps.find(({ step }) => step === name)?.ms ?? Number.NaN;
    return missing(
      [read?.result === '2' && !read.stale, 'the read sees the newest value'],
      [msOf('applied') > msOf('read-index'), 'it waits until member 3 has caught up'],
      [
        done.includes('asked-leader') && done.includes('heartbeat-round'),
        'the leader was asked and confirmed itself',
      ],
      [read?.index === 0, 'no entry was written'],
    );
  },
  broken: {
    script: withMutants(THROUGH_LAGGING, 'read-before-apply'),
    endMs: 2900,
    invariants: ['linearizability'],
  },
};

export const LEASE_CLOCK: Scenario = {
  id: 'leaseClock',
  script: script(14, 3, { leaseReads: true }, [
    FIRST_CAMPAIGN,
    [1200, { kind: 'put', via: 1, key: 'x', value: 'old' }],
    [1500, { kind: 'clock-rate', member: 1, rate: 0.1 }],
    [1600, { kind: 'partition', groups: [[1], [2, 3]] }],
    [5000, { kind: 'put', via: 3, key: 'x', value: 'new' }],
    [5600, { kind: 'read', via: 1, key: 'x', serializable: false }],
  ]),
  startMs: 1400,
  endMs: 5800,
  speed: 0.5,
  look: 1,
  missing: (outcome) => {
    const read = operation(outcome, 3);
    return missing(
      [leads(outcome) >= 2, 'the others elect'],
      [operation(outcome, 2)?.status === 'answered', 'and write'],
      [read?.result === 'old' && read.stale, 'the slow clock answers with the old value'],
    );
  },
  fails: ['linearizability'],
};
