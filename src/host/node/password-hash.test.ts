import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bcryptHasher, remembering, Turns } from './password-hash.ts';

test('a password matches its hash and no other', async () => {
  const hasher = bcryptHasher(4);
  const stored = await hasher.hash('secret');
  assert.deepEqual(
    await Promise.all(['secret', 'Secret', ''].map((password) => hasher.matches(password, stored))),
    [true, false, false],
  );
  assert.equal(await hasher.matches('secret', new TextEncoder().encode('no hash')), false);
});

test('a correct password is compared once while it is remembered, and a wrong one each time', async () => {
  let count = 0;
  const matches = remembering(async (password, stored) => {
    count++;
    return password === String(stored[0]);
  }, 2);
  const check = (password: string, stored: number) => matches(password, Uint8Array.of(stored));
  assert.deepEqual([await check('1', 1), count], [true, 1]);
  assert.deepEqual([await check('1', 1), count], [true, 1]);
  assert.deepEqual([await check('2', 1), await check('2', 1), count], [false, false, 3]);
  assert.deepEqual([await check('1', 2), count], [false, 4], 'the password has changed');
  for (const each of [2, 1, 3, 1]) await check(String(each), each);
  assert.equal(count, 6);
  assert.deepEqual([await check('2', 2), count], [true, 7], 'the least recently used one is forgotten');
});

test('a remembered password does not overtake the queue, so a guess costs its turn', async () => {
  const hasher = bcryptHasher(4);
  const stored = await hasher.hash('right');
  await hasher.matches('right', stored);
  const guesses = Array.from({ length: 64 }, () => hasher.matches('wrong', stored));
  assert.equal(await hasher.matches('right', stored, () => true), false);
  await Promise.all(guesses);
});

test('so much work runs at once, the oldest first and then the newest, whether it succeeds or not', async () => {
  const turns = new Turns(2);
  const begun: number[] = [];
  const finish: (() => void)[] = [];
  const results = [0, 1, 2, 3, 4].map((i) =>
    turns.run(async () => {
      begun.push(i);
      await new Promise<void>((resolve) => void finish.push(resolve));
      if (i === 1) throw new Error('one fails');
      return i;
    }),
  );
  const outcomes = Promise.allSettled(results);
  for (let ended = 0; ended < 5; ended++) {
    await new Promise((resolve) => setImmediate(resolve));
    assert.deepEqual(begun, [0, 1, 2, 4, 3].slice(0, ended + 2));
    finish[ended]!();
  }
  assert.deepEqual(
    (await outcomes).map(({ status }) => status),
    ['fulfilled', 'rejected', 'fulfilled', 'fulfilled', 'fulfilled'],
  );
  assert.equal(await turns.run(() => Promise.resolve(7)), 7);
});

test('a queue that is longer than its callers wait wastes few turns, and a patient caller gets one', async () => {
  const turns = new Turns(1);
  let now = 0;
  let inTime = 0;
  let endTurn = (): void => {};
  const work = () =>
    new Promise<boolean>((resolve) => {
      endTurn = () => resolve(true);
    });
  let isPatientIn = false;
  // Three come for each turn, and each waits for ten turns.
  while (now < 200) {
    const deadline = now + 10;
    const hasLeft = (): boolean => now >= deadline;
    for (let i = 0; i < 3; i++)
      void turns.run(work, hasLeft).then((hasRun) => {
        if (hasRun && !hasLeft()) inTime++;
      });
    if (now === 50)
      void turns.run(work).then(() => {
        isPatientIn = true;
      });
    await new Promise((resolve) => setImmediate(resolve));
    now++;
    endTurn();
    await new Promise((resolve) => setImmediate(resolve));
  }
  assert.ok(inTime >= 150 && isPatientIn, `${inTime} of 200 turns were useful`);
});

test('callers that have left are dropped from the middle of the queue', async () => {
  const turns = new Turns(1);
  const endless = (): Promise<void> => new Promise(() => {});
  let droppedCount = 0;
  for (let i = 0; i <= 128; i++) void turns.run(endless, () => i % 2 === 1).then(() => droppedCount++);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(droppedCount, 64);
});
