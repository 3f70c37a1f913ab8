import assert from 'node:assert/strict';
import { test } from 'node:test';
import { History } from './history.ts';
import { now } from './machine/disks.ts';

/** A time that differs from those before and after it, however coarse the clock is. */
function instant(): number {
  const times = new Set<number>();
  while (times.size < 3) times.add(now());
  return [...times][1]!;
}

test('a change may survive once it is sent, and must once it is acknowledged or read', () => {
  const history = new History();
  const [empty, before] = [history.latest, instant()];
  const granted = history.propose(({ items }) => items.set('lease 1', 'ttl 5'));
  const during = instant();
  history.acknowledge(granted);
  assert.throws(() => history.cutAt(before).observe(granted), /lease 1 is "ttl 5" instead of "absent"/);
  assert.throws(() => history.cutAt(now()).observe(empty), /lease 1 is "absent"/);
  history.cutAt(during).observe(empty);
  const recovery = history.cutAt(during);
  recovery.observe(granted);
  assert.throws(() => recovery.cutAt(now()).observe(empty), /lease 1 is "absent"/);
  assert.equal(new Set([before, during, now()].map((time) => history.phaseAt(time))).size, 3);
});
