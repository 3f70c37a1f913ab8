/** Presses the key by itself, when a caption has been up for as long as it takes to read. */
import { type Accessor, createEffect, createSignal, type Setter } from 'solid-js';
import type { Story } from '../lessons/story.ts';
import type { Telling } from './telling.ts';

/** Of a lesson: slow, usual, quick. */
export const PACES: readonly number[] = [0.5, 0.75, 1, 1.5, 2];
const WORDS_A_MINUTE = 200;
/** A Chinese reader takes in so many characters while an English one reads a word. */
const SIGNS_A_WORD = 1.7;
/** However short the caption, one looks at the picture. */
const LOOK_MS = 1_500;

/** How long a text takes to read. */
export function readingMs(text: string): number {
  const signs = text.match(/\p{Script=Han}/gu)?.length ?? 0;
  const words = text
    .replace(/\p{Script=Han}/gu, ' ')
    .split(/\s+/)
    .filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
  return ((words + signs / SIGNS_A_WORD) * 60_000) / WORDS_A_MINUTE;
}

export interface AutoPlay {
  readonly isOn: Accessor<boolean>;
  readonly setOn: Setter<boolean>;
}

export function createAutoPlay(story: Story, telling: Accessor<Telling>): AutoPlay {
  const [isOn, setOn] = createSignal(false);
  let shownAt = 0;
  let shown = '';
  createEffect(
    () => {
      const { kind, caption, isRunning, forward } = telling();
      const isDue = isOn() && kind === 'lesson' && !isRunning && story.lesson().phase !== 'loading';
      return { caption, forward, isDue, pace: story.pace() };
    },
    ({ caption, forward, isDue, pace }) => {
      if (caption !== shown) {
        shown = caption;
        shownAt = performance.now();
      }
      if (!isDue) return;
      const read = readingMs(caption) - (performance.now() - shownAt);
      const timer = setTimeout(forward, Math.max(LOOK_MS, read) / pace);
      return () => clearTimeout(timer);
    },
  );
  return { isOn, setOn };
}
