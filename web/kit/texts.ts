/** The texts of the kit's own components. */
import { language } from './language.ts';

const TEXTS = {
  close: ['Close', '关闭'],
  language: ['Language', '语言'],
  theme: ['Colours', '配色'],
  system: ['As the system', '跟随系统'],
  light: ['Light', '浅色'],
  dark: ['Dark', '深色'],
} as const;

export function kitText(key: keyof typeof TEXTS): string {
  return TEXTS[key][language() === 'en' ? 0 : 1];
}
