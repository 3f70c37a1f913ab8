import assert from 'node:assert/strict';
import { test } from 'node:test';
import { frameOf, isInside, lane, ringIn, TEXT_SIZE, TIMER_RADIUS, wholeRoom } from './geometry.ts';

/** The stage's pixels on phones, upright and on their side, and on a desktop. */
const PLACES = [
  [320, 200],
  [390, 220],
  [412, 400],
  [844, 200],
  [640, 480],
  [4000, 480],
] as const;

test('members do not overlap and stay within the drawing, for every cluster size', () => {
  for (const [pixelWidth, pixelHeight] of PLACES) {
    const frame = frameOf(pixelWidth, pixelHeight);
    for (let size = 1; size <= 7; size++) {
      const points = ringIn(wholeRoom(frame), size);
      points.forEach((here, place) => {
        assert.ok(here.x >= TIMER_RADIUS && here.x <= frame.width - TIMER_RADIUS, `${size}: ${here.x}`);
        assert.ok(here.y >= TIMER_RADIUS && here.y <= frame.height - TIMER_RADIUS, `${size}: ${here.y}`);
        for (const there of points.slice(0, place)) {
          assert.ok(
            Math.hypot(here.x - there.x, here.y - there.y) > 2 * TIMER_RADIUS,
            `${size} in ${pixelWidth}`,
          );
        }
      });
    }
  }
});

test('the smallest text has eleven pixels or more', () => {
  for (const [pixelWidth, pixelHeight] of PLACES) {
    const { width, height, textScale } = frameOf(pixelWidth, pixelHeight);
    const pixels = TEXT_SIZE * textScale * Math.min(pixelWidth / width, pixelHeight / height);
    assert.ok(pixels > 10.99, `${pixels} in ${pixelWidth} by ${pixelHeight}`);
  }
});

test('the drawing is as wide as its place, within bounds', () => {
  assert.deepEqual(frameOf(640, 480), { width: 640, height: 480, textScale: 1 });
  assert.equal(frameOf(0, 0).width, 440);
  assert.equal(frameOf(4000, 480).width, 1000);
});

test('the two lanes of a link are parallel and on different sides', () => {
  const [a, b] = ringIn(wholeRoom(frameOf(600, 480)), 3) as [
    { x: number; y: number },
    { x: number; y: number },
  ];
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
