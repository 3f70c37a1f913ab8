/** The parts that every top bar has: Quoin's mark, and the switches for language and colours. */
import type { JSX } from '@solidjs/web';
import { For } from 'solid-js';
import { type Language, language, setLanguage } from './language.ts';
import { kitText } from './texts.ts';
import { setTheme, type Theme, theme } from './theme.ts';

const LANGUAGES: readonly (readonly [Language, string])[] = [
  ['en', 'EN'],
  ['zh-CN', '中文'],
];
const THEMES: readonly Theme[] = ['system', 'light', 'dark'];
/** A disc half full, empty or full. */
const THEME_SIGNS: Readonly<Record<Theme, string>> = {
  system: 'M8 2A6 6 0 0 1 8 14A6 6 0 0 1 8 2ZM8 4A4 4 0 0 0 8 12Z',
  light: 'M8 2A6 6 0 0 1 8 14A6 6 0 0 1 8 2ZM8 4A4 4 0 0 0 8 12A4 4 0 0 0 8 4Z',
  dark: 'M10 2A6 6 0 1 0 14 10A5 5 0 0 1 10 2Z',
};

export function Mark(): JSX.Element {
  return (
    <svg class="mark-sign" viewBox="0 0 16 16" aria-hidden="true">
      <circle cx="8" cy="8" r="6.5" />
      <circle cx="8" cy="8" r="4" />
    </svg>
  );
}

export function Settings(): JSX.Element {
  return (
    <>
      <fieldset class="switch" aria-label={kitText('language')}>
        <For each={LANGUAGES}>
          {([code, name]) => (
            <button
              type="button"
              class="plain"
              lang={code}
              aria-pressed={language() === code ? 'true' : 'false'}
              data-testid={`language-${code}`}
              onClick={() => setLanguage(code)}
            >
              {name}
            </button>
          )}
        </For>
      </fieldset>
      <button
        type="button"
        class="plain"
        aria-label={`${kitText('theme')}: ${kitText(theme())}`}
        title={`${kitText('theme')}: ${kitText(theme())}`}
        data-testid="theme"
        data-theme-choice={theme()}
        onClick={() => setTheme(THEMES[(THEMES.indexOf(theme()) + 1) % THEMES.length]!)}
      >
        <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
          <path d={THEME_SIGNS[theme()]} />
        </svg>
      </button>
    </>
  );
}
