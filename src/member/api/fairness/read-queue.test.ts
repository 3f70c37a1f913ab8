import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FakeClient, TrafficFixture } from '../../../../tests/support/fixtures/api/traffic-fixture.ts';
import {
  PROTECTED_TURN_COST_MAX,
  READ_COST,
  SETTLING_PERIODS,
  SLICES_IN_A_ROW,
  TURN_COST_MAX,
} from './limits.ts';

function setUp() {
  const fixture = new TrafficFixture();
  const { reads } = fixture.traffic;
  const log: string[] = [];
  const read = (client: FakeClient, name: string, cost: number, isOneKey = false): void => {
    const run = (): void => {
      log.push(name);
      reads.spend(client.share, cost);
    };
    if (reads.admits(client.share, isOneKey)) run();
    else reads.postpone(client.call(), client.share, 10, isOneKey, run);
  };
  const readLong = ({ share, call }: FakeClient, name: string, slices: number): void => {
    let left = slices;
    reads.add({ share, call: call(), step: () => log.push(name) > 0 && --left > 0 });
  };
  /** What ran so far, and then in each event-loop iteration. */
  const turns = (): string[] => {
    const all = [log.splice(0).join('')];
    while (fixture.clock.runDeferred()) all.push(log.splice(0).join(''));
    return all.filter((names) => names !== '');
  };
  return { fixture, read, readLong, turns };
}

test('reads beyond the budget of an iteration wait in order', () => {
  const { fixture, read, turns } = setUp();
  const client = fixture.client();
  for (const name of 'abcde') read(client, name, TURN_COST_MAX / 2);
  assert.deepEqual(turns(), ['ab', 'cd', 'e']);
});

test('a thousand small reads run at once, but beside a light client only a few, and that one passes', () => {
  const { fixture, read, turns } = setUp();
  const [heavy, light] = [fixture.client(), fixture.client()];
  const flood = (): void => {
    for (let i = 0; i < 1000; i++) read(heavy, 'h', READ_COST, true);
  };
  flood();
  assert.equal(turns().length, 1);
  for (let period = 0; period <= SETTLING_PERIODS; period++) fixture.load(heavy);
  read(light, 'l', READ_COST, true);
  flood();
  read(light, 'l', READ_COST, true);
  assert.equal(turns()[0], `l${'h'.repeat(PROTECTED_TURN_COST_MAX / READ_COST - 1)}l`);
});

test('long reads run one after the other, and a very long one lets a lighter client pass', () => {
  const { fixture, readLong, turns } = setUp();
  const [heavy, light] = [fixture.client(), fixture.client()];
  readLong(heavy, 'a', 2);
  readLong(heavy, 'b', 2);
  assert.deepEqual(turns(), ['a', 'a', 'b', 'b']);
  readLong(heavy, 'x', SLICES_IN_A_ROW + 1);
  readLong(heavy, 'y', 1);
  fixture.clock.runDeferred();
  readLong(light, 'l', 1);
  assert.equal(turns().join(''), `${'x'.repeat(SLICES_IN_A_ROW)}lyx`);
});
