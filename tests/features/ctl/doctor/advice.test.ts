/** The advice for troubles that occur together or that resemble each other. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { diagnose, type Facts, type MemberFacts, recentActions } from '../../../../src/admin/doctor/index.ts';
import { shellWord } from '../../../../src/base/stdx/index.ts';
import type { StatusResponse } from '../../../../src/rpc/wire/index.ts';
import { factsOf, memberWith, metricsWith, NOW_MS, silentMember, statusWith } from './healthy.ts';

const OTHER_HASH = { hash: 99, revision: 5000, compactRevision: 4000 };
const FULL = { dbSize: 2 ** 31, dbSizeInUse: 2 ** 31 };
const NOSPACE = 'memberID:1 alarm:NOSPACE ';
const corrupt = (id: number): string => `memberID:${id} alarm:CORRUPT `;

/** Three members with this status, of which the first has further changes. */
function three(status: Partial<StatusResponse>, first: Partial<MemberFacts> = {}): MemberFacts[] {
  return [1, 2, 3].map((id) =>
    memberWith(id, { status: statusWith(BigInt(id), status), ...(id === 1 && first) }),
  );
}

/** All advised commands, without their flags. */
function stepsOf(facts: Facts): string[] {
  return diagnose(facts).flatMap(({ commands }) => commands.map((command) => command.replace(/ --.*/, '')));
}

const [a, b, c] = three({}) as [MemberFacts, MemberFacts, MemberFacts];
const compacted = { metrics: metricsWith({ etcd_debugging_mvcc_compact_revision: 5000 }) };

const CASES: readonly (readonly [string, readonly MemberFacts[], ...string[]])[] = [
  ['NOSPACE with room again', three({ errors: [NOSPACE] }), 'alarm disarm'],
  [
    "NOSPACE with etcd's file mostly free",
    three({ errors: [NOSPACE], dbSize: 2 ** 31 }),
    'defrag',
    'alarm disarm',
  ],
  [
    'NOSPACE with a full file',
    three({ errors: [NOSPACE], ...FULL }),
    'compaction 5000',
    'defrag',
    'alarm disarm',
  ],
  [
    "NOSPACE with nothing left to compact in etcd's file",
    three({ errors: [NOSPACE], ...FULL }, compacted),
    'defrag',
    'alarm disarm',
  ],
  ['CORRUPT although the hashes are equal', three({ errors: [corrupt(2)] }), 'alarm disarm'],
  ['CORRUPT for a former member', three({ errors: [corrupt(9)] }), 'alarm disarm'],
  [
    'CORRUPT without hashes',
    three({ errors: [corrupt(2)] }).map((member) => ({ ...member, hash: undefined })),
    'doctor',
  ],
  [
    'a damaged leader that blames its followers, in a full database',
    three({ errors: [corrupt(2), corrupt(3), NOSPACE], ...FULL }, { hash: OTHER_HASH }),
    'snapshot save backup.db',
    'member remove 1',
    'member add a',
    'alarm disarm',
  ],
  [
    'two members that differ while the third is down',
    [{ ...a, hash: OTHER_HASH }, b, { ...silentMember(3), isLearner: true }],
    'member remove 3',
    'member add c',
    'snapshot save backup-1.db',
    'snapshot save backup-2.db',
  ],
  [
    'a damaged learner',
    [a, b, c, memberWith(4, { isLearner: true, hash: OTHER_HASH })],
    'snapshot save backup.db',
    'member remove 4',
    'member add d',
  ],
  ['a lost majority and an alarm', [three({ errors: [NOSPACE] })[0]!, silentMember(2), silentMember(3)]],
  [
    'two of five down',
    [a, b, c, silentMember(4), silentMember(5)],
    'snapshot save backup.db',
    'member remove 4',
    'member remove 5',
  ],
];

for (const [name, members, ...steps] of CASES) {
  test(`advice for ${name}`, () => assert.deepEqual(stepsOf(factsOf(members)), steps));
}

test('commands that replace a member are not sent to that member', () => {
  const [{ commands }] = diagnose(factsOf(three({}, { hash: OTHER_HASH })));
  for (const command of commands) assert.match(command, /--endpoints=(http:\/\/10\.0\.0\.[23]:2379,?)+$/);
});

test('members that only this machine cannot reach do not count as a lost majority', () => {
  const metrics = metricsWith({
    'etcd_network_active_peers{Remote="2"}': 1,
    'etcd_network_active_peers{Remote="3"}': 1,
  });
  const findings = diagnose(
    factsOf([{ ...a, metrics }, silentMember(2, 'refused'), silentMember(3, 'refused')]),
  );
  assert.deepEqual(
    findings.map(({ code }) => code),
    ['member-refused', 'member-refused'],
  );
});

test('a shell reads a quoted name back unchanged', {
  skip: process.platform !== 'linux' && 'needs bash',
}, () => {
  const names = ['plain', 'two words', "it's", '$HOME; "x" `y`', "\u001b[2J\n\\'", '名字', ''];
  const words = names.map(shellWord).join(' ');
  assert.doesNotMatch(words, /\p{Cc}/u);
  const echoed = execFileSync('bash', ['-c', `printf '%s\\0' ${words}`], { encoding: 'utf8' });
  assert.deepEqual(echoed.split('\0').slice(0, -1), names);
});

test('a name that looks like a flag comes after "--"', () => {
  const { commands } = diagnose(factsOf([a, b, { ...silentMember(3), name: '--c d' }]))[1]!;
  assert.match(commands[1]!, /^member add --peer-urls=\S+ --endpoints=\S+ -- '--c d'$/);
});

test('automatic actions of the last day are listed, newest first', () => {
  const at = (action: string, secondsAgo: number) => ({
    [`quoin_automatic_action_last_timestamp_seconds{action="${action}"}`]: NOW_MS / 1000 - secondsAgo,
  });
  const metrics = metricsWith({ ...at('old', 90_000), ...at('defragment', 600), ...at('repair', 5) });
  assert.deepEqual(
    recentActions(factsOf([a, { ...b, metrics }])).map(({ member, action }) => `${member} ${action}`),
    ['b repair', 'b defragment'],
  );
});
