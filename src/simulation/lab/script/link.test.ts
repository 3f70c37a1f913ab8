import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { QUOIN_VERSION as release } from '../../../rpc/wire/index.ts';
import type { LabAction } from './action.ts';
import { ACTION_FIELDS, ACTION_KINDS, type FieldType } from './action-fields.ts';
import { decodeFragment, encodeScript, encodeSimLink, LinkError } from './link.ts';
import { randomScript } from './random-script.ts';
import { type LabScript, labScript } from './script.ts';
import { assertScript, ScriptError } from './validate.ts';

const VALUES: Readonly<Record<FieldType, unknown>> = {
  member: 3,
  boolean: true,
  milliseconds: 12.5,
  text: 'schlüssel 键 +/=&#',
  message: 77,
  rate: 0.5,
  groups: [[1, 2], [3], []],
  'joint-change': 'promote',
};

/** One action of each kind. */
const EACH: readonly LabAction[] = ACTION_KINDS.map((kind) => {
  const fields = ACTION_FIELDS[kind].map(([name, type]) => [name, VALUES[type]] as const);
  return { kind, ...Object.fromEntries(fields) } as unknown as LabAction;
});

test('a script comes back from its link as it was, with every kind of action and place', () => {
  const places = [{ afterEvent: 12 }, { afterEvent: 12, atMs: 1234.5678 }, { atMs: 99 }] as const;
  const actions = EACH.map((action, i) => ({ ...places[i % 3]!, action }));
  const script = { ...labScript(4_294_967_295, 7, { preVote: false, mutants: ['vote-twice'] }), actions };
  const end = { event: 1234, hash: '0123456789abcdef', timeMs: 1500.25 };
  const fragment = encodeScript(script, end);
  assert.match(fragment, /^lab=5\.[0-9a-f]{8}\.[A-Za-z0-9_-]+$/, 'nothing in it needs escaping');
  assert.deepEqual(decodeFragment(`#${fragment}`), { kind: 'script', release, script, end });
  assert.deepEqual(decodeFragment(fragment), { kind: 'script', release, script, end });
});

test('a link keeps its title and the event from which it is played, and damaged ones are refused', () => {
  const script = labScript(7, 5);
  const end = {
    event: 90,
    hash: '0123456789abcdef',
    timeMs: 900,
    fromEvent: 40,
    fromMs: 400.5,
    title: 'Wer führt? 谁是领导者 <b>&',
  };
  assert.deepEqual(decodeFragment(encodeScript(script, end)), { kind: 'script', release, script, end });
  for (const wrong of [
    { fromEvent: 91 },
    { fromEvent: -1 },
    { fromEvent: 1.5 },
    { fromMs: 901 },
    { timeMs: Number.NaN },
  ]) {
    assert.throws(() => decodeFragment(encodeScript(script, { ...end, ...wrong })), LinkError);
  }
});

test('random scripts come back as they were', () => {
  for (let seed = 1; seed <= 300; seed++) {
    const script = randomScript(seed);
    assertScript(script);
    const link = decodeFragment(encodeScript(script));
    assert.deepEqual(link, { kind: 'script', release, script, end: undefined }, `seed ${seed}`);
  }
});

test('a damaged link is refused with a reason, whatever was done to it', () => {
  const fragment = encodeScript(randomScript(5), { event: 1, hash: '00000000000000ff', timeMs: 1 });
  const seed = 20;
  const prng = new Prng(seed);
  for (let n = 0; n < 500; n++) {
    const at = prng.between('lab='.length, fragment.length - 1);
    const kind = prng.below(3);
    const damaged =
      kind === 0
        ? fragment.slice(0, at)
        : kind === 1
          ? fragment.slice(0, at) + fragment.slice(at + 1)
          : `${fragment.slice(0, at)}${prng.pick(['A', '.', '%', ' '])}${fragment.slice(at + 1)}`;
    if (damaged === fragment) continue;
    assert.throws(
      () => decodeFragment(damaged),
      (error) => error instanceof LinkError && error.message.length > 10,
      `seed ${seed}, change ${n}: ${damaged}`,
    );
  }
});

test('links of other versions, of unknown kind, or with invalid content give a specific error', () => {
  assert.throws(() => decodeFragment('lab=6.00000000.abc'), /of version 6; this Lab reads version 5/);
  assert.throws(() => decodeFragment('lab='), /of version \(none\)/);
  assert.throws(() => decodeFragment('lab=5.00000000'), /incomplete/);
  assert.throws(() => decodeFragment('lesson=1'), /no link of the Lab/);
  assert.throws(() => decodeFragment(''), /no link of the Lab/);
  assert.throws(() => decodeFragment(`lab=${'x'.repeat(300_000)}`), /too long/);
});

test('the link of a seed names its release and its fingerprint', () => {
  const plain = {
    kind: 'sim',
    release,
    commit: '1a2b3c',
    hash: undefined,
    seed: 1001,
    minutes: 0.5,
    leaseClients: 0,
    guests: 0,
  };
  assert.deepEqual(decodeFragment(`#${encodeSimLink(1001, 0.5, '1a2b3c')}`), plain);
  const more = { leaseClients: 3, guests: 2, hash: '0123456789abcdef' } as const;
  assert.deepEqual(decodeFragment(encodeSimLink(1001, 0.5, '1a2b3c', more)), { ...plain, ...more });
  for (const [fields, reason] of [
    ['x,1,v,0,0,etcd,5,0.6.0', /no seed/],
    ['1,0,v,0,0,etcd,5,0.6.0', /no simulated time/],
    ['1,100,v,0,0,etcd,5,0.6.0', /no simulated time/],
    ['1,1,v,-1,0,etcd,5,0.6.0', /number of clients/],
    ['1,1,v,0,0,legacy,5,0.6.0', /can no longer be played/],
    ['1,1,v,0,0,etcd,6,0.6.0', /of version 6/],
    ['1,1,v,0,0,etcd,5', /no release/],
    ['1,1,v,0,0,etcd,5,0.6.0,0123', /incomplete/],
  ] as const) {
    assert.throws(() => decodeFragment(`sim=${fields}`), reason);
  }
});

test('a script that is none is refused with the reason', () => {
  const good = labScript(1, 3);
  const cases: readonly (readonly [Partial<LabScript>, RegExp])[] = [
    [{ seed: -1 }, /a seed is a number below/],
    [{ size: 2 }, /3 to 7 members/],
    [{ size: 8 }, /3 to 7 members/],
    [{ options: { ...good.options, messageMs: -1 } }, /no good option messageMs: -1/],
    [{ options: { ...good.options, electionMs: 100 } }, /at least two heartbeats/],
    [{ options: { ...good.options, leaseReads: true, checkQuorum: false } }, /lease reads rest on/],
    [{ options: { ...good.options, more: 1 } as never }, /other options/],
    [{ actions: [{ atMs: 1, action: { kind: 'explode' } as never }] }, /no action called explode/],
    [{ actions: [{ atMs: 1, action: { kind: 'pause', member: 0 } }] }, /pause has no good member: 0/],
    [{ actions: [{ atMs: 1, action: { kind: 'pause', member: 1, x: 1 } as never }] }, /other fields/],
    [{ actions: [{ afterEvent: -1, action: { kind: 'heal-all' } }] }, /follows an event by its number/],
    [{ actions: [{ action: { kind: 'heal-all' } } as never] }, /an event or a time/],
  ];
  for (const [change, reason] of cases) {
    assert.throws(
      () => assertScript({ ...good, ...change }),
      (error) => error instanceof ScriptError && reason.test(error.message),
    );
  }
});
