import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientPoint, distanceTo, labelArea } from './free-places.ts';
import { type Area, frameOf, ringIn, TIMER_RADIUS, wholeRoom } from './geometry.ts';

const areApart = (a: Area, b: Area): boolean =>
  Math.abs(a.x - b.x) >= (a.width + b.width) / 2 || Math.abs(a.y - b.y) >= (a.height + b.height) / 2;

test('the bubbles of clients stay in the drawing, and cover no member and no other bubble', () => {
  for (const frame of [frameOf(320, 200), frameOf(390, 220), frameOf(500, 480)]) {
    const room = wholeRoom(frame);
    const members = ringIn(room, 5);
    const size = { width: 100 * frame.textScale, height: 40 * frame.textScale };
    for (const member of members) {
      const taken: Area[] = [];
      while (taken.length < 3) {
        const bubble = { ...clientPoint(member, size, room, { members, taken }), ...size };
        assert.ok(Math.abs(bubble.x - room.x) + size.width / 2 <= room.halfWidth + 0.01);
        assert.ok(members.every((each) => distanceTo(each, bubble) > TIMER_RADIUS));
        assert.ok(taken.every((other) => areApart(other, bubble)));
        taken.push(bubble);
      }
    }
  }
});

test('a label evades what is under its message, and is left out where there is no room', () => {
  const room = wholeRoom(frameOf(640, 480));
  const size = { width: 60, height: 16 };
  assert.ok(labelArea(room, size, room, { members: [], taken: [] })!.y > room.y);
  assert.ok(labelArea(room, size, room, { members: [{ x: room.x, y: room.y + 60 }], taken: [] })!.y < room.y);
  assert.equal(
    labelArea(room, size, room, { members: [], taken: [{ ...room, width: 99, height: 99 }] }),
    undefined,
  );
});
