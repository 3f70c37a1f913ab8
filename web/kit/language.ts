/** The reader's language, and texts in it. Keys are `topic.name`, and placeholders are `{name}`. */
import { createSignal } from 'solid-js';

export type Language = 'en' | 'zh-CN';
export type TextValues = Readonly<Record<string, string | number>>;

const STORAGE_KEY = 'quoin-lab-language';

/** A page without storage (a sandboxed frame) forgets the choice, and works. */
function remembered(): Language {
  try {
    const stored = localStorage.getItem(STORAGE_KEY);
    if (stored === 'en' || stored === 'zh-CN') return stored;
    return navigator.language.toLowerCase().startsWith('zh') ? 'zh-CN' : 'en';
  } catch {
    return 'en';
  }
}

const [language, setLanguageSignal] = createSignal<Language>(remembered());

export { language };

export function setLanguage(next: Language): void {
  setLanguageSignal(next);
  try {
    localStorage.setItem(STORAGE_KEY, next);
  } catch {
    // Remembered for this page only.
  }
}

/** The address's choice counts for this page only. */
export function setLanguageOnce(asked: string | null): void {
  if (asked === 'en' || asked === 'zh-CN') setLanguageSignal(asked);
}

export function filled(text: string, values?: TextValues): string {
  if (values === undefined) return text;
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => String(values[name] ?? whole));
}
