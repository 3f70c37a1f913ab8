/** The console's texts. Each is a pair of English and Chinese. */
import { filled, language, type TextValues } from '../../kit/language.js';
import { ADMIN_TEXTS } from './admin.js';
import { CLUSTER_TEXTS } from './cluster.js';
import { KEY_TEXTS } from './keys.js';
import { PAGE_TEXTS } from './page.js';
import { SLOW_REQUEST_TEXTS } from './slow-requests.js';
import { TRANSFER_TEXTS } from './transfer.js';
import { VALUE_TEXTS } from './values.js';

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
