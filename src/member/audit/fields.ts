/** Writes the fields of a line as JSON. Each begins with a comma. */
import { decodeLossless } from '../../base/stdx/index.ts';
import { TEXT_BYTES_MAX } from './limits.ts';

const PLAIN = /^[ !#-[\]-~]*$/;
/** JSON allows these, but some readers end a line at them, and terminals obey them. */
const UNSAFE = /[\u007f-\u009f\u2028\u2029]/g;
const NOT_UTF8 = /\p{Cs}/u;

function quoted(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`;
  return JSON.stringify(text).replace(
    UNSAFE,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Returns nothing for an absent or empty text. */
export function textField(name: string, text: string | undefined): string {
  if (text === undefined || text === '') return '';
  if (text.length <= TEXT_BYTES_MAX) return `,"${name}":${quoted(text)}`;
  return `,"${name}":${quoted(text.slice(0, TEXT_BYTES_MAX))},"${name}_cut":true`;
}

/** Bytes that are not UTF-8 are written in base64, under another name. */
export function bytesField(name: string, whole: Uint8Array): string {
  const isCut = whole.length > TEXT_BYTES_MAX;
  let end = Math.min(whole.length, TEXT_BYTES_MAX);
  // A cut must not split a character.
  while (isCut && end > TEXT_BYTES_MAX - 3 && (whole[end]! & 0xc0) === 0x80) end--;
  const bytes = isCut ? whole.subarray(0, end) : whole;
  const cut = isCut ? `,"${name}_cut":true` : '';
  // One call is much cheaper than a loop in code that is not optimized yet, and the cut bounds its arguments.
  const plain: string = Reflect.apply(String.fromCharCode, undefined, bytes);
  if (PLAIN.test(plain)) return `,"${name}":"${plain}"${cut}`;
  const text = decodeLossless(bytes);
  return NOT_UTF8.test(text)
    ? `,"${name}_base64":"${bytes.toBase64()}"${cut}`
    : `,"${name}":${quoted(text)}${cut}`;
}

/** An ID in hexadecimal, as `etcdctl` prints it. Returns nothing for 0. */
export function idField(name: string, id: bigint): string {
  return id === 0n ? '' : `,"${name}":"${id.toString(16)}"`;
}
