/**
 * Writes an export, one key to a line. `text` has keys and values as strings, and base64 only for those that are not
 * text. `base64` has the form of `get --write-out=json`.
 */
import { encodeLossless } from '../../base/stdx/index.ts';

export const FILE_FORMATS = ['text', 'base64'] as const;
export type FileFormat = (typeof FILE_FORMATS)[number];

/** The key and the value are in the form of `decodeLossless`. */
export interface FileEntry {
  readonly key: string;
  readonly value: string;
  /** The ID in hexadecimal, if the key had a lease. */
  readonly lease?: string | undefined;
}

/** Bytes that are not UTF-8, and control characters other than tabs and line breaks. */
export const BINARY = /\p{Cs}|[^\P{Cc}\t\n\r]/u;
/** JSON allows these unescaped, but an editor would hide or change them. */
const INVISIBLE = /[\p{Cf}\u2028\u2029]/gu;

const base64 = (text: string): string => `"${encodeLossless(text).toBase64()}"`;

function textField(name: string, text: string): string {
  if (BINARY.test(text)) return `"${name}Base64": ${base64(text)}`;
  const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `"${name}": ${JSON.stringify(text).replace(INVISIBLE, (found) => found.split('').map(escaped).join(''))}`;
}

function lineOf(format: FileFormat, { key, value, lease }: FileEntry): string {
  if (format === 'text')
    return `  {${textField('key', key)}, ${textField('value', value)}${lease ? `, "lease": "${lease}"` : ''}}`;
  const id = lease ? `,"lease":${BigInt.asIntN(64, BigInt(`0x${lease}`))}` : '';
  return `{"key":${base64(key)},"value":${base64(value)}${id}}`;
}

/** Returns the file piece by piece. Without its end it is not valid JSON, so an interrupted export cannot be imported. */
export class KeyFileWriter {
  /** The number of keys so far. */
  keys = 0;
  readonly #format: FileFormat;
  readonly #prefixField: string;
  #hasBegun = false;

  /** With `prefix`, the file says which prefix was exported, so that an import can propose to replace that one. */
  constructor(format: FileFormat, prefix?: string) {
    this.#format = format;
    this.#prefixField = prefix === undefined || BINARY.test(prefix) ? '' : `${textField('prefix', prefix)}, `;
  }

  page(revision: number, entries: readonly FileEntry[]): string {
    const head =
      this.#format === 'text'
        ? `{"revision": ${revision}, ${this.#prefixField}"keys": [`
        : `{"header":{"revision":${revision}},${this.#prefixField}"kvs":[`;
    const lines = entries.map((entry) => `${this.keys++ === 0 ? '' : ','}\n${lineOf(this.#format, entry)}`);
    const piece = (this.#hasBegun ? '' : head) + lines.join('');
    this.#hasBegun = true;
    return piece;
  }

  end(): string {
    return '\n]}\n';
  }
}
