/** The Lab's texts in the language the reader chose. Keys are `topic.name`, placeholders `{name}`. */
import { filled, type Language, language, type TextValues } from '../../kit/language.ts';
import { eventTexts as eventsEnglish } from './en/events.ts';
import { galleryTexts as galleryEnglish } from './en/gallery.ts';
import { interfaceTexts as interfaceEnglish } from './en/interface.ts';
import { lessonTexts as lessonsEnglish } from './en/lessons.ts';
import { eventTexts as eventsChinese } from './zh-cn/events.ts';
import { galleryTexts as galleryChinese } from './zh-cn/gallery.ts';
import { interfaceTexts as interfaceChinese } from './zh-cn/interface.ts';
import { lessonTexts as lessonsChinese } from './zh-cn/lessons.ts';

export { type Language, language, setLanguageOnce, type TextValues } from '../../kit/language.ts';

const ENGLISH = { ...interfaceEnglish, ...lessonsEnglish, ...galleryEnglish, ...eventsEnglish };
const CHINESE: Record<TextKey, string> = {
  ...interfaceChinese,
  ...lessonsChinese,
  ...galleryChinese,
  ...eventsChinese,
};

export type TextKey = keyof typeof ENGLISH;

/** The text of a key in the chosen language, its placeholders filled. Reactive where it is called from a component. */
export function t(key: TextKey, values?: TextValues): string {
  return textIn(language(), key, values);
}

/** The text of a key that may not be there, such as that of a word from the engine; undefined: there is none. */
export function known(key: string, values?: TextValues): string | undefined {
  return key in ENGLISH ? t(key as TextKey, values) : undefined;
}

export function textIn(inLanguage: Language, key: TextKey, values?: TextValues): string {
  return filled((inLanguage === 'en' ? ENGLISH : CHINESE)[key], values);
}
