import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Setting } from '../../../../tests/support/fixtures/server/reconfiguration-fixture.js';
import { type ConfChange, EntryKind, encodeConfChange, type Message } from '../../../raft/index.js';
import { MemberChange, MemberChangeVerdict, Reason } from '../../../rpc/wire/index.js';
import { FROZEN_LEGACY_PROTOCOL } from '../legacy-protocol.js';

test('the leader’s verdict on a promotion travels with it, whoever proposed it', () => {
  const setting = new Setting({}, FROZEN_LEGACY_PROTOCOL);
  setting.addMember(9n, 'm9', true);
  const verdict = (matches: readonly [bigint, number][]): number => {
    setting.progress = matches.map(([id, match]) => ({ id, match }));
    setting.reconfiguration.promote(9n, setting.note('promote'));
    const [entry] = setting.taken();
    setting.apply(entry!);
    return setting.read(entry!).context.verdict;
  };
  const { NONE, LEARNER_NOT_READY } = MemberChangeVerdict;
  assert.equal(
    verdict([
      [1n, 1000],
      [9n, 899],
    ]),
    LEARNER_NOT_READY,
  );
  assert.equal(
    verdict([
      [1n, 1000],
      [9n, 900],
    ]),
    NONE,
  );
  assert.equal(verdict([[1n, 1000]]), NONE);
  assert.deepEqual(setting.outcomes, [
    `promote: ${Reason.LEARNER_NOT_READY.message}`,
    'promote: done',
    `promote: ${Reason.MEMBER_NOT_LEARNER.message}`,
  ]);
});

test('a follower forwards a promotion unchanged, and the leader checks it again', () => {
  const follower = new Setting({}, FROZEN_LEGACY_PROTOCOL);
  follower.role = 'follower';
  follower.addMember(9n, 'm9', true);
  follower.reconfiguration.promote(9n, follower.note('promote'));
  const entries = follower.taken();
  assert.equal(follower.read(entries[0]!).context.verdict, MemberChangeVerdict.NONE);

  const leader = new Setting({}, FROZEN_LEGACY_PROTOCOL);
  leader.addMember(9n, 'm9', true);
  leader.progress = [
    { id: 1n, match: 1000 },
    { id: 9n, match: 1 },
  ];
  const message: Message = { kind: 'propose', from: 2n, to: 1n, entries };
  const judged = leader.reconfiguration.judgeForwarded(message);
  assert.ok(judged.kind === 'propose');
  follower.apply(judged.entries[0]!);
  assert.deepEqual(follower.outcomes, [`promote: ${Reason.LEARNER_NOT_READY.message}`]);

  leader.progress = [
    { id: 1n, match: 1000 },
    { id: 9n, match: 1000 },
  ];
  const again = leader.reconfiguration.judgeForwarded(judged);
  assert.ok(again.kind === 'propose');
  assert.equal(
    leader.read(again.entries[0]!).context.verdict,
    MemberChangeVerdict.NONE,
    'an old verdict is gone',
  );
});

test('a change that this version would not propose becomes an empty entry', () => {
  const setting = new Setting({}, FROZEN_LEGACY_PROTOCOL);
  const { reconfiguration } = setting;
  const context = MemberChange.toBytes(MemberChange.create({ verdict: 99 }));
  const change: ConfChange = { transition: 'auto', changes: [{ type: 'remove', nodeId: 3n }], context };
  const data = encodeConfChange(change, true);
  const malformed = encodeConfChange({ ...change, context: Uint8Array.of(0xff) }, true);
  const entries = [
    { kind: EntryKind.CONF_CHANGE, data: Uint8Array.of(0xff) },
    { kind: EntryKind.CONF_CHANGE, data: malformed },
    { kind: EntryKind.CONF_CHANGE_V2, data: encodeConfChange(change, false) },
    { kind: EntryKind.CONF_CHANGE, data },
  ];
  const judged = reconfiguration.judgeForwarded({ kind: 'propose', from: 2n, to: 1n, entries });
  assert.ok(judged.kind === 'propose');
  for (const nothing of judged.entries.slice(0, 3))
    assert.deepEqual(nothing, { kind: EntryKind.NORMAL, data: new Uint8Array(0) });
  assert.equal(setting.read(judged.entries[3]!).context.verdict, MemberChangeVerdict.NONE);
});
