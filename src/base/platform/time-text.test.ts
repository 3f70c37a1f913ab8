import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../stdx/index.ts';
import { parseTime, timeText } from './time-text.ts';

const NOW = Date.parse('2026-12-26T06:02:00Z');

test('times are printed as Date prints them, and read back', () => {
  const random = new Prng(1);
  const edges = [0, Date.parse('2024-02-29T23:59:59.999Z'), Date.parse('2027-01-01T00:00:00Z')];
  for (const time of [...edges, ...Array.from({ length: 500 }, () => Math.floor(random.float() * 5e12))]) {
    assert.equal(timeText(time), new Date(time).toISOString());
    assert.equal(parseTime(timeText(time), NOW), time);
  }
});

test('the usual spellings of a time with its zone mean the same', () => {
  for (const text of [
    '2026-12-26T14:02:00+08:00',
    '2026-12-26t06:02z',
    ' 2026-12-26 06:02:00 UTC\r\n',
    '2026/12/26 14:02:00 +0800 CST',
    '2026-12-26T06:02:00,000123456+00:00',
    '2026-12-26 00:32 \u221205:30',
    '2026-12-26\u00a014\uff1a02\uff1a00 GMT+8',
    `@${NOW / 1000}`,
  ]) {
    assert.equal(parseTime(text, NOW), NOW, text);
  }
});

test('an age counts back from now', () => {
  const ages = {
    '10m ago': 6e5,
    '1h30m ago': 54e5,
    '2 days ago': 1728e5,
    '1.5 Minutes Ago': 9e4,
    '20ms ago': 20,
  };
  for (const [text, age] of Object.entries(ages)) assert.equal(parseTime(text, NOW), NOW - age, text);
});

test('a time that is unclear or does not exist is refused with the reason', () => {
  for (const [text, reason] of [
    ['2026-12-26 14:02:00', /no clear zone/],
    ['2026-12-26 14:02:00 CST', /no clear zone/],
    ['2026-12-26 02:02:00 PM +08:00', /no clear zone/],
    ['2026-12-26', /no time of day/],
    ['2026-02-29T00:00:00Z', /does not exist/],
    ['2026-12-26T24:00:00Z', /does not exist/],
    ['01/02/2026 14:02Z', /cannot be read/],
    ['1 month ago', /cannot be read/],
    ['10m', /cannot be read/],
    ['', /cannot be read/],
    ['9999w ago', /before 1970/],
  ] as const) {
    assert.throws(() => parseTime(text, NOW), reason, text);
  }
  assert.throws(() => parseTime('10m ago', undefined), /differ from member to member/);
});
