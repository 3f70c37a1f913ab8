/** The findings that come from what members say of their own condition. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pictureOf } from '../../../../src/admin/console/picture.ts';
import { diagnose, type Facts, type MemberFacts } from '../../../../src/admin/doctor/index.ts';
import { asCondition, MemberCondition } from '../../../../src/rpc/wire/index.ts';
import { endpointWith, factsOf, memberWith, metricsWith, NOW_MS, silentMember } from './healthy.ts';

type Changes = Partial<MemberCondition>;

function conditionWith(id: number, changes: Changes = {}): MemberCondition {
  return MemberCondition.create({
    ...{
      name: memberWith(id).name,
      phase: 'serving',
      clusterId: 'cafe',
      memberId: String(id),
      history: '11',
    },
    ...{ wantedCount: 3, wantedDigest: 'aa', ...changes },
  });
}

function serving(id: number, changes: Changes = {}, more: Partial<MemberFacts> = {}): MemberFacts {
  const member = memberWith(id, more);
  return { ...member, endpoints: [{ ...member.endpoints[0]!, condition: conditionWith(id, changes) }] };
}

/** Only its peers know its condition. */
const relayed = (id: number, changes: Changes): MemberFacts => ({
  ...silentMember(id),
  condition: conditionWith(id, changes),
});

const idleEndpoint = (id: number, changes: Changes) =>
  endpointWith(memberWith(id).clientUrls[0]!, {
    state: 'not-serving',
    condition: conditionWith(id, changes),
  });

const [a, b, c] = [serving(1), serving(2), serving(3)];
const withC = (changes: Changes, more: Partial<MemberFacts> = {}): Facts =>
  factsOf([a, b, serving(3, changes, more)]);
const withStranger = (changes: Changes): Facts =>
  factsOf([a, b, c], {
    endpoints: [
      ...a.endpoints,
      { ...c.endpoints[0]!, endpoint: 'd:2379', condition: conditionWith(3, changes) },
    ],
  });
const repeated = (action: string, count: number, minutesApart: number): Partial<MemberFacts> => ({
  actions: Array.from({ length: count }, (_, at) => ({
    action,
    atMs: NOW_MS - at * minutesApart * 60_000,
    message: '',
  })),
});
const WAITING = { phase: 'waiting', reason: 'REASON' };
const FIVE = { wantedCount: 5, wantedDigest: 'bb' };

const CASES: readonly (readonly [string, Facts, ...codes: string[]])[] = [
  ['three wanted members', factsOf([a, b, c])],
  ['etcd or an older Quoin among them', factsOf([a, memberWith(2), c])],
  ['a member without a history or an autopilot', withC({ history: '', wantedCount: 0, wantedDigest: '' })],
  ['one member at two addresses', withStranger({})],
  ['one repair and a small copy', withC({ recoveries: 2, copies: 1, copyBytes: 1e8 })],
  ['an action every half hour', withC({}, repeated('disarm-nospace', 9, 30))],
  ['a defragmentation every five minutes', withC({}, repeated('defragment', 9, 5))],
  ['one of three wanted members', factsOf([a]), 'voters-missing'],
  ['two of three wanted members', factsOf([a, b]), 'voters-missing'],
  ['a longer list on one member', withC(FIVE), 'voters-missing', 'lists-differ'],
  ['a member of another history', withC({ history: '22' }), 'histories-differ'],
  ['an endpoint with the same IDs and another history', withStranger({ history: '22' }), 'histories-differ'],
  ['a refused history', withC({ conflicts: [{ kind: 'history', text: '' }] }), 'histories-differ'],
  [
    'a member of another history that refuses the login',
    factsOf([
      serving(1, { conflicts: [{ kind: 'cluster', text: '' }] }),
      b,
      {
        ...silentMember(3),
        seenByPeer: 'running',
        endpoints: [{ ...idleEndpoint(3, { history: '22' }), state: 'denied' }],
      },
    ]),
    'histories-differ',
  ],
  ['one list in two clusters', withStranger({ clusterId: 'beef' }), 'list-spans-clusters'],
  ['a refused cluster', withC({ conflicts: [{ kind: 'cluster', text: '' }] }), 'list-spans-clusters'],
  ['one ID under two names', withStranger({ name: 'd' }), 'member-twin'],
  ['a refused twin', withC({ conflicts: [{ kind: 'twin', text: '' }] }), 'member-twin'],
  ['a replacement record', withC({ conflicts: [{ kind: 'replaced', text: '' }] }), 'cluster-replaced'],
  ['a forced start', withC({ forced: true }), 'force-new-cluster-set'],
  ['a change that the autopilot cannot make', withC({ reason: 'REASON' }), 'autopilot-blocked'],
  ['repairs in a row', withC({ recoveries: 5 }, repeated('repair-log', 5, 1)), 'repairs-repeat'],
  ['an action every minute', withC({}, repeated('remove-member', 5, 1)), 'action-repeats'],
  ['large copies', withC({ copies: 2, copyBytes: 1e9 }), 'copies-take-room'],
  [
    'a member that has withdrawn',
    factsOf([a, b, relayed(3, { ...WAITING, memoryNeededBytes: 2 ** 29 })]),
    'quorum-at-risk',
    'member-withdrawn',
  ],
  ['a waiting member', factsOf([a, b, relayed(3, WAITING)]), 'quorum-at-risk', 'member-waiting'],
  [
    'a repairing member without an ID',
    factsOf([
      a,
      b,
      { ...silentMember(3), endpoints: [idleEndpoint(3, { phase: 'repairing', memberId: '' })] },
    ]),
    'quorum-at-risk',
    'member-repairing',
  ],
  [
    'a member that waits, but votes',
    factsOf([a, b, { ...relayed(3, WAITING), seenByPeer: 'starting' }]),
    'member-waiting',
  ],
  ['a starting member', factsOf([a, b, relayed(3, { phase: 'starting' })]), 'member-starting'],
  [
    'a stranger that waits at the address of a member',
    factsOf([a, b, relayed(3, { ...WAITING, name: 'x', memberId: '9' })]),
    'quorum-at-risk',
    'member-closed',
  ],
];

for (const [name, facts, ...codes] of CASES) {
  test(`${name}: ${codes.join(', ') || 'no finding'}`, () => {
    assert.deepEqual(
      diagnose(facts).map(({ code }) => code),
      codes,
    );
  });
}

test('if no member serves, each gives its reason, and that is an error', () => {
  const endpoints = [idleEndpoint(1, WAITING), idleEndpoint(2, { phase: 'starting' })];
  const findings = diagnose(factsOf([], { endpoints }));
  assert.deepEqual(
    findings.map(({ severity, problem }) => `${severity}: ${problem}`),
    ['error: is running, but is waiting: REASON', 'error: is running, but does not serve clients yet'],
  );
});

test('members that wait are no majority, also in the console', () => {
  const facts = factsOf([a, relayed(2, WAITING), relayed(3, WAITING)]);
  assert.equal(pictureOf({ facts, electionMs: 1000 }).state, 'stopped');
  assert.match(diagnose(facts)[0]!.remedy, /^Some members are waiting or repairing their files/);
});

test('a member with a stalled disk is no reserve in the console', () => {
  const stalled = memberWith(3, { metrics: metricsWith({ quoin_disk_wal_fsync_pending_seconds: 9 }) });
  const { state, aliveVoters, storingVoters } = pictureOf({
    facts: factsOf([memberWith(1), memberWith(2), stalled]),
    electionMs: 1000,
  });
  assert.deepEqual([state, aliveVoters, storingVoters], ['at-risk', 3, 2]);
});

test('a majority of another history is no reason to replace a member', () => {
  const hash = { hash: 99, revision: 5000, compactRevision: 4000 };
  const commandsOf = (facts: Facts): string[] =>
    diagnose(facts).flatMap(({ commands }) => commands.map((command) => command.replace(/ --.*/, '')));
  assert.deepEqual(commandsOf(withC({ history: '22' }, { hash })), [
    'snapshot save backup-11.db',
    'snapshot save backup-22.db',
  ]);
  assert.ok(commandsOf(withC({}, { hash })).includes('member remove 3'));
  assert.match(diagnose(withC({}, { hash }))[0]!.remedy, /quoinutl copies set-aside/);
});

test('the wanted members that do not vote are named', () => {
  const wanted = [1, 2, 3].map((id) => `${memberWith(id).name}=${memberWith(id).peerUrls}`);
  assert.deepEqual(diagnose(factsOf([serving(1, { wanted })]))[0]!.subjects, ['b', 'c']);
});

test('a page that is no condition is ignored', () => {
  const good = JSON.parse(JSON.stringify(conditionWith(1, { conflicts: [{ kind: 'twin', text: '' }] })));
  assert.deepEqual(asCondition(good), good);
  const changes = [{ name: 1 }, { copies: 0.5 }, { wanted: 'a' }, { wanted: [1] }, { conflicts: [null] }];
  for (const bad of [null, 'text', {}, ...changes.map((change) => ({ ...good, ...change }))])
    assert.equal(asCondition(bad), undefined);
});

test('with the autopilot, an even number of voters is changed through it', () => {
  const [finding] = diagnose(factsOf([1, 2, 3, 4].map((id) => serving(id, { wantedCount: 4 }))));
  assert.deepEqual([finding?.code, finding?.commands], ['even-voters', []]);
  assert.match(finding!.remedy, /--autopilot-size/);
});
