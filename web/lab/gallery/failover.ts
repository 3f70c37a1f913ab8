/** The scenarios about failover and priorities, which are Quoin's own additions to Raft. */
import { labScript } from '../../../src/simulation/lab/index.ts';
import { valueIn } from '../lessons/observe.ts';
import type { Scenario } from './scenario.ts';
import { leads, missing, operation, wasIn } from './staging.ts';

const CRASH_MS = 2010;

/** The leader is killed while a write is on its way to it. */
export const FAILOVER: Scenario = {
  id: 'failover',
  script: {
    ...labScript(1, 3),
    actions: [
      { atMs: 800, action: { kind: 'campaign', member: 1 } },
      { atMs: CRASH_MS - 10, action: { kind: 'put', via: 2, key: 'x', value: '1' } },
      { atMs: CRASH_MS, action: { kind: 'crash', member: 1, losesUnsynced: false } },
    ],
  },
  startMs: CRASH_MS - 40,
  endMs: CRASH_MS + 500,
  speed: 0.04,
  look: 2,
  missing: (outcome) => {
    const put = operation(outcome, 1);
    const [, ...survivors] = outcome.view.members;
    return missing(
      [outcome.at(CRASH_MS - 1).members[0]!.role === 'leader', 'member 1 leads at first'],
      [
        outcome.history.messages.some(({ kind }) => kind === 'leader-lost'),
        'the others say that they lost it',
      ],
      [leads(outcome) > 1, 'one of them leads long before a time-out'],
      [put?.repeats === 1, 'the write is proposed again'],
      [put?.status === 'answered', 'it is answered'],
      [survivors.every((each) => valueIn(each, 'x') === '1' && each.revision === 2), 'both apply it once'],
    );
  },
};

const CUT_MS = 2000;
const ARBITER_CRASH_MS = 2200;
const LINK = { from: 1, to: 2, oneWay: true };

/** Member 3 has priority 0, and is the only survivor that has the last entry. */
export const ARBITER: Scenario = {
  id: 'arbiter',
  entry: 8,
  script: {
    ...labScript(1, 3, { priorities: [1, 1, 0] }),
    actions: [
      { atMs: 800, action: { kind: 'campaign', member: 1 } },
      { atMs: CUT_MS, action: { kind: 'cut-link', ...LINK } },
      { atMs: CUT_MS + 10, action: { kind: 'put', via: 1, key: 'x', value: '1' } },
      { atMs: ARBITER_CRASH_MS, action: { kind: 'heal-link', ...LINK } },
      { atMs: ARBITER_CRASH_MS, action: { kind: 'crash', member: 1, losesUnsynced: false } },
    ],
  },
  startMs: CUT_MS - 40,
  endMs: 4500,
  speed: 0.15,
  look: 3,
  missing: (outcome) => {
    const [, server, arbiter] = outcome.at(ARBITER_CRASH_MS).members;
    return missing(
      [operation(outcome, 1)?.status === 'answered', 'the write is answered'],
      [arbiter!.lastIndex > server!.lastIndex, 'only the arbiter has its entry'],
      [wasIn(outcome, 3, 'leader', ARBITER_CRASH_MS), 'the arbiter wins'],
      [leads(outcome) === 2, 'it hands over to member 2'],
      [valueIn(outcome.view.members[1]!, 'x') === '1', 'which has the write'],
    );
  },
};
