import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  clientPoint,
  isInside,
  lane,
  ringIn,
  STAGE_HEIGHT,
  STAGE_WIDTH_MAX,
  STAGE_WIDTH_MIN,
  stageWidth,
  TIMER_RADIUS,
  wholeRoom,
} from './geometry.js';

const BUBBLE = { width: 140, height: 40 };
const ALONE = { others: [], taken: [], heightBelow: 0 };

test('members do not overlap and stay within the drawing, for every cluster size', () => {
  for (const width of [STAGE_WIDTH_MIN, 600, STAGE_WIDTH_MAX]) {
    const room = wholeRoom(width);
    for (let size = 1; size <= 7; size++) {
      const points = ringIn(room, size);
      points.forEach((here, place) => {
        assert.ok(here.x >= TIMER_RADIUS && here.x <= width - TIMER_RADIUS, `${size}: ${here.x}`);
        assert.ok(here.y >= TIMER_RADIUS && here.y <= STAGE_HEIGHT - TIMER_RADIUS, `${size}: ${here.y}`);
        for (const there of points.slice(0, place)) {
          assert.ok(Math.hypot(here.x - there.x, here.y - there.y) > 2 * TIMER_RADIUS, `${size} in ${width}`);
        }
      });
    }
  }
});

test('the bubble of a client stays in the drawing', () => {
  for (const width of [STAGE_WIDTH_MIN, 600, STAGE_WIDTH_MAX]) {
    const room = wholeRoom(width);
    for (const member of ringIn(room, 5)) {
      const { x } = clientPoint(member, BUBBLE, room, ALONE);
      assert.ok(x - BUBBLE.width / 2 >= 0 && x + BUBBLE.width / 2 <= width);
    }
  }
});

test('the bubbles of clients cover no other member, and not one another', () => {
  const room = wholeRoom(500);
  const members = ringIn(room, 7);
  const bubble = { width: 80, height: 40 };
  const taken: { x: number; y: number; width: number; height: number }[] = [];
  for (const member of [members[0]!, members[0]!, members[6]!]) {
    const others = members.filter((other) => other !== member);
    const place = clientPoint(member, bubble, room, { others, taken, heightBelow: 0 });
    assert.ok(others.every(({ x, y }) => Math.hypot(x - place.x, y - place.y) > TIMER_RADIUS));
    assert.ok(taken.every(({ x, y }) => Math.abs(x - place.x) >= 80 || Math.abs(y - place.y) >= 40));
    taken.push({ ...place, ...bubble });
  }
});

test('the drawing is as wide as its place, within bounds', () => {
  assert.equal(stageWidth(640, 480), 640);
  assert.equal(stageWidth(0, 0), STAGE_WIDTH_MIN);
  assert.equal(stageWidth(4000, 480), STAGE_WIDTH_MAX);
});

test('the two lanes of a link are parallel and on different sides', () => {
  const [a, b] = ringIn(wholeRoom(600), 3) as [{ x: number; y: number }, { x: number; y: number }];
  const [from, to] = lane(a, b, 5);
  const [backFrom, backTo] = lane(b, a, 5);
  assert.ok(Math.abs(Math.hypot(from.x - backTo.x, from.y - backTo.y) - 10) < 1e-9);
  assert.ok(Math.abs(Math.hypot(to.x - backFrom.x, to.y - backFrom.y) - 10) < 1e-9);
});

test('a lasso selects what it surrounds', () => {
  const square = [
    { x: 0, y: 0 },
    { x: 10, y: 0 },
    { x: 10, y: 10 },
    { x: 0, y: 10 },
  ];
  assert.ok(isInside({ x: 5, y: 5 }, square));
  assert.ok(!isInside({ x: 15, y: 5 }, square));
  const horseshoe = [...square, { x: 0, y: 8 }, { x: 8, y: 8 }, { x: 8, y: 2 }, { x: 0, y: 2 }];
  assert.ok(!isInside({ x: 5, y: 5 }, horseshoe));
});
