/** Both languages say everything, with the same placeholders, and no card says too much at a time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventTexts as eventsEnglish } from './en/events.ts';
import { galleryTexts as galleryEnglish } from './en/gallery.ts';
import { interfaceTexts as interfaceEnglish } from './en/interface.ts';
import { lessonTexts as lessonsEnglish } from './en/lessons.ts';
import { eventTexts as eventsChinese } from './zh-cn/events.ts';
import { galleryTexts as galleryChinese } from './zh-cn/gallery.ts';
import { interfaceTexts as interfaceChinese } from './zh-cn/interface.ts';
import { lessonTexts as lessonsChinese } from './zh-cn/lessons.ts';

const DICTIONARIES: readonly [string, Record<string, string>, Record<string, string>][] = [
  ['interface', interfaceEnglish, interfaceChinese],
  ['lessons', lessonsEnglish, lessonsChinese],
  ['gallery', galleryEnglish, galleryChinese],
  ['events', eventsEnglish, eventsChinese],
];

const placeholders = (text: string): string[] => [...new Set(text.match(/\{\w+\}/g))].sort();
const words = (text: string): number => text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
const ideographs = (text: string): number => (text.match(/\p{Script=Han}/gu) ?? []).length;

for (const [name, english, chinese] of DICTIONARIES) {
  test(`the ${name} texts have the same keys in both languages, and none is empty`, () => {
    assert.deepEqual(Object.keys(chinese).sort(), Object.keys(english).sort());
    for (const [key, text] of [...Object.entries(english), ...Object.entries(chinese)]) {
      assert.ok(text.trim().length > 0, `${key} is empty`);
    }
  });

  test(`the ${name} texts name the same values in both languages`, () => {
    for (const [key, text] of Object.entries(english)) {
      assert.deepEqual(placeholders(chinese[key]!), placeholders(text), key);
    }
  });
}

test('no key is in two dictionaries', () => {
  const keys = DICTIONARIES.flatMap(([, english]) => Object.keys(english));
  assert.deepEqual(keys.length, new Set(keys).size);
});

/** The text under the stage is read from the last row, the rest behind "more". */
const LIMITS: readonly (readonly [suffix: string, words: number, ideographs: number])[] = [
  ['.caption', 15, 30],
  ['.intro', 15, 30],
  ['.watch', 15, 30],
  ['.end', 15, 30],
  ['.why', 60, 120],
  ['.panel', 60, 120],
  ['.text', 60, 120],
];

test('a caption has at most 15 words, an explanation at most 60', () => {
  const english: Record<string, string> = { ...lessonsEnglish, ...galleryEnglish };
  const chinese: Record<string, string> = { ...lessonsChinese, ...galleryChinese };
  for (const [suffix, wordsMax, ideographsMax] of LIMITS) {
    const keys = Object.keys(english).filter((key) => /\..+\./.test(key) && key.endsWith(suffix));
    assert.ok(keys.length >= 8, suffix);
    for (const key of keys) {
      const [counted, signs] = [words(english[key]!), ideographs(chinese[key]!)];
      assert.ok(counted <= wordsMax, `${key} has ${counted} words`);
      assert.ok(signs <= ideographsMax, `${key} has ${signs} ideographs`);
    }
  }
});

test('Chinese has one word for each thing', () => {
  const all = Object.entries({ ...interfaceChinese, ...lessonsChinese, ...galleryChinese, ...eventsChinese });
  for (const [key, text] of all) {
    assert.doesNotMatch(text, /答复|应答|计时器|法定票数|节点|线性化读/, key);
    if (key !== 'lesson.serializable.panel') assert.doesNotMatch(text, /序列化/, key);
  }
});
