/** The scenario about failover, which is Quoin's own addition to Raft. */
import { labScript } from '../../../src/simulation/lab/index.js';
import { valueIn } from '../lessons/observe.js';
import type { Scenario } from './scenario.js';
import { leads, missing, operation } from './staging.js';

const CRASH_MS = 2010;

/** The leader is killed while a write is on its way to it. The older protocol of the other scenarios has no failover. */
export const FAILOVER: Scenario = {
  id: 'failover',
  script: {
    ...labScript(1, 3, { linkVersion: 3 }),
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
