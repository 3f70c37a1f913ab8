/** The console's texts. Each is a pair of English and Chinese. */
import { filled, language, type TextValues } from '../../kit/language.ts';
import { ADMIN_TEXTS } from './admin.ts';
import { CLUSTER_TEXTS } from './cluster.ts';
import { KEY_TEXTS } from './keys.ts';
import { PAGE_TEXTS } from './page.ts';
import { SLOW_REQUEST_TEXTS } from './slow-requests.ts';
import { TRANSFER_TEXTS } from './transfer.ts';
import { VALUE_TEXTS } from './values.ts';

const TEXTS = {
  ...TRANSFER_TEXTS,
  ...PAGE_TEXTS,
  ...CLUSTER_TEXTS,
  ...ADMIN_TEXTS,
  ...KEY_TEXTS,
  ...VALUE_TEXTS,
  ...SLOW_REQUEST_TEXTS,
};

export function t(key: keyof typeof TEXTS, values?: TextValues): string {
  return filled(TEXTS[key][language() === 'en' ? 0 : 1], values);
}
