import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClockJump } from '../format/notes.ts';
import { openJumps, type Period, periodsOf, placeOf, type Stamped, setBackMs } from './time-map.ts';

/**
 * `a10` is an entry that the member a stamped at 10 s. `step:10:50` and `pause:10:50` are notes about the entry before, by
 * the member that stamped it.
 */
function mapOf(script: string): { periods: Period[]; jumps: ClockJump[] } {
  const log: Stamped[] = [];
  const jumps: ClockJump[] = [];
  for (const word of script.split(' ')) {
    const [kind, from, to] = word.split(':');
    if (to === undefined) {
      const [index, time] = [log.length + 1, 1000 * Number(word.slice(1))];
      log.push({ firstIndex: index, index, firstTime: time, time, link: 'link', writer: word[0]! });
    } else {
      const { index, writer } = log.at(-1)!;
      jumps.push({
        index,
        writer,
        from: 1000 * Number(from),
        to: 1000 * Number(to),
        isStep: kind === 'step',
      });
    }
  }
  return { periods: periodsOf(log, jumps, log.at(-1)!), jumps };
}

const textOf = ({ from, to, clock, endsWithStep }: Period): string =>
  `${from / 1000}-${to / 1000} ${clock}${endsWithStep ? ' until a step' : ''}`;

const EXCURSION = 'a0 a10 step:11:1011 a1012 step:1013:13 a14 a20';

const PERIODS: readonly (readonly [title: string, script: string, periods: string])[] = [
  ['a quiet time is no jump', 'a0 a10 a500', '0-500 right'],
  ['a step is taken back', EXCURSION, '0-11 right until a step, 1011-1013 wrong until a step, 13-20 right'],
  [
    'the clocks of two uploaders differ',
    'a0 a10 b611 b612 a13 a20',
    '0-10 right, 611-612 doubtful, 13-20 right',
  ],
  [
    'the upload returns to a member whose clock is ahead',
    'a600 a610 b11 b12 a613 a620',
    '600-610 right, 11-12 wrong until a step, 613-620 right',
  ],
  ['a pause is noted twice', 'a0 a10 pause:10:100 pause:10:101 a101 a110', '0-10 right, 101-110 right'],
];

for (const [title, script, expected] of PERIODS) {
  test(`periods: ${title}`, () => assert.equal(mapOf(script).periods.map(textOf).join(', '), expected));
}

const CORRECTED = 'a0 a10 pause:10:1050 a1051 step:1052:52 a53';

const PLACES: readonly (readonly [title: string, script: string, seconds: number, place: string])[] = [
  ['after the end', 'a0 a10', 11, 'outside'],
  ['after a step was taken back', EXCURSION, 15, '13-20 right'],
  ['while the clock was wrong', EXCURSION, 12, 'skipped'],
  ['that only a wrong clock showed', EXCURSION, 1012, 'skipped'],
  ['that the clock showed twice', 'a0 a10 step:10:5 a20', 7, 'repeated'],
  ['in a pause before a clock that was corrected', CORRECTED, 30, '10-50 right'],
  ['after the corrected end of that pause', CORRECTED, 51, 'skipped'],
  ['in a second pause after the correction', `${CORRECTED} pause:53:2000 a2001`, 1500, '1053-2000 right'],
  [
    'that a pause has, and also a period with entries',
    'a0 a10 pause:10:5000 a5010 step:5010:100 a101 step:102:5012 a5013',
    101,
    'repeated',
  ],
];

for (const [title, script, seconds, expected] of PLACES) {
  test(`a time ${title}`, () => {
    const place = placeOf(mapOf(script).periods, 1000 * seconds);
    assert.equal(place.kind === 'found' ? textOf(place.period) : place.kind, expected);
  });
}

test('the clock at the end is behind only while a step back has not been taken back', () => {
  assert.equal(setBackMs(mapOf('a0 a50 step:51:11 a12').periods), 40_000);
  assert.ok(setBackMs(mapOf(EXCURSION).periods) === 0);
});

/** The entries after which the open jumps are. */
const OPEN: readonly (readonly [title: string, script: string, index: number, open: number[]])[] = [
  ['before steps that cancel each other', EXCURSION, 1, []],
  ['between them', EXCURSION, 3, [2, 3]],
  ['after them', EXCURSION, 4, []],
  ['before a step that is not taken back', 'a0 a10 step:11:50 a51', 1, [2]],
  ['after that step', 'a0 a10 step:11:50 a51', 3, [2]],
  ['after a restart', 'a0 a10 pause:10:50 a51', 3, []],
  ['after a restart with an earlier time', 'a40 a50 pause:50:10 a11', 3, [2]],
  ['after an uploader whose clock is a little behind', 'a0 a10 b8 b12', 4, []],
];

for (const [title, script, index, expected] of OPEN) {
  test(`the jumps that leave the clock in doubt ${title}`, () => {
    const { periods, jumps } = mapOf(script);
    assert.deepEqual(
      openJumps(periods, jumps, index).map((jump) => jump.index),
      expected,
    );
  });
}
