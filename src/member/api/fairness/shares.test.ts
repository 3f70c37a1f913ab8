import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TrafficFixture } from '../../../../tests/support/fixtures/api/traffic-fixture.ts';
import { PROTECTED_PERIODS, SETTLING_PERIODS, SHARES_MAX } from './limits.ts';
import { leadOf } from './shares.ts';

test('among equal clients none is light, and none is held back', () => {
  const fixture = new TrafficFixture();
  const { shares } = fixture.traffic;
  const clients = Array.from({ length: 100 }, () => fixture.client());
  for (let period = 0; period < 3; period++) fixture.load(...clients);
  assert.deepEqual(
    [clients.some(({ share }) => shares.noteRequest(share)), shares.isProtecting],
    [false, false],
  );
});

test('a light client holds the heavy one back for a while, and a new one does not', () => {
  const fixture = new TrafficFixture();
  const { shares } = fixture.traffic;
  const [heavy, light] = [fixture.client(), fixture.client()];
  for (let i = 0; i < 500; i++) shares.charge(fixture.client().share, 1);
  fixture.load(heavy);
  const late = fixture.client();
  for (let period = 0; period < SETTLING_PERIODS; period++) fixture.load(heavy);
  assert.deepEqual([shares.noteRequest(late.share), shares.isProtecting], [true, false]);
  assert.deepEqual([shares.noteRequest(heavy.share), shares.isProtecting], [false, false]);
  assert.deepEqual([shares.noteRequest(light.share), shares.isProtecting], [true, true]);
  for (let period = 0; period < PROTECTED_PERIODS; period++) fixture.load(heavy);
  assert.equal(shares.isProtecting, false);
});

test('a user gains nothing by opening more connections', () => {
  const fixture = new TrafficFixture();
  const many = Array.from({ length: 50 }, () => fixture.client('ann'));
  const one = fixture.client('bob');
  fixture.load(one, one, ...many);
  assert.ok(one.share.usage > many[0]!.share.usage);
  assert.ok(leadOf(many[0]!.share, one.share) > 0);
  const { shares } = fixture.traffic;
  assert.deepEqual([shares.noteRequest(one.share), shares.noteRequest(many[0]!.share)], [true, false]);
});

test('the heaviest clients stay listed however many come and go', () => {
  const fixture = new TrafficFixture();
  const { shares } = fixture.traffic;
  const heavy = fixture.client();
  shares.charge(heavy.share, 1000);
  for (let i = 0; i < 5 * SHARES_MAX; i++) shares.charge(fixture.client().share, 4);
  assert.ok(shares.listed.length <= SHARES_MAX && shares.listed.includes(heavy.share));
});
