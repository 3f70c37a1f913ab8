/** The ways in which a value can be shown. None of them changes a number or drops a byte silently. */
import { encodeLossless, printable } from '../../../src/base/stdx/index.ts';
import { JSON_STRING } from './json-string.ts';

export type View = 'text' | 'json' | 'yaml' | 'hex';
export type Kind = 'text' | 'json' | 'binary' | 'kubernetes' | 'kubernetes-json' | 'encrypted';

/** Converting more to YAML would block the page for seconds. */
const YAML_CHARACTERS_MAX = 300_000;
const INDENT_MAX = 50;
const HEX_ROW_BYTES = 16;

const JSON_TOKEN = new RegExp(`${JSON_STRING}|[[{]\\s*[\\]}]|[[\\]{},:]|\\s+`, 'g');
/** `metadata.managedFields`, as the YAML view and the JSON view write it. */
const MANAGED_YAML = /^(metadata:\n(?: .*\n|\n)*? {2}managedFields:)(\n(?: {2}[- ] .*\n)+)/m;
const MANAGED_JSON = /^( {2}"metadata": \{\n(?: {4}.*\n)*? {4}"managedFields": \[)(\n(?: {6}.*\n)+ {4})/m;

export function kindOf(key: string, value: string): Kind {
  if (value.startsWith('k8s:enc:')) return 'encrypted';
  if (value.startsWith('k8s\0')) return 'kubernetes';
  if (/[\p{Cs}\0]/u.test(value)) return 'binary';
  if (!/^\s*[[{]/.test(value)) return 'text';
  try {
    const { apiVersion, kind } = JSON.parse(value);
    return key.startsWith('/registry/') && apiVersion && kind ? 'kubernetes-json' : 'json';
  } catch {
    return 'text';
  }
}

/** The views of a value, the best first. */
export function viewsOf(kind: Kind, length: number): readonly View[] {
  const yaml: View[] = length <= YAML_CHARACTERS_MAX ? ['yaml'] : [];
  if (kind === 'kubernetes') return ['yaml', 'text', 'hex'];
  if (kind === 'kubernetes-json') return [...yaml, 'json', 'text', 'hex'];
  if (kind === 'json') return ['json', ...yaml, 'text', 'hex'];
  return kind === 'text' ? ['text', 'hex'] : ['hex', 'text'];
}

/** Escapes everything invisible but line breaks and tabs. */
export function visible(text: string): string {
  return text.replace(/[^\n\t]+/g, printable);
}

/** Indents valid JSON token by token, because parsing it would round large numbers and drop repeated names. */
export function indentedJson(json: string): string {
  let depth = 0;
  const line = (): string => `\n${'  '.repeat(Math.min(depth, INDENT_MAX))}`;
  return json.replace(JSON_TOKEN, (token) => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (token === '{' || token === '[' || token === ',') return token + line();
    if (token === '}' || token === ']') return line() + token;
    if (token === ':') return ': ';
    return token.startsWith('"') ? token : token.replace(/\s/g, '');
  });
}

export function hexDump(value: string): string {
  const bytes = encodeLossless(value);
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_ROW_BYTES) {
    const row = [...bytes.subarray(at, at + HEX_ROW_BYTES)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(8, '0')}  ${hex.padEnd(3 * HEX_ROW_BYTES)} ${text}`);
  }
  return lines.join('\n');
}

export async function render(value: string, view: View): Promise<string> {
  if (view === 'hex') return hexDump(value);
  if (view === 'text') return visible(value);
  return visible(view === 'json' ? indentedJson(value) : await yamlText(value));
}

export async function yamlText(value: string): Promise<string> {
  return (await import('./yaml.ts')).yamlOf(value);
}

/** Folds the `managedFields` of a Kubernetes object, which kubectl hides too. `fields` is what was taken out. */
export function foldManagedFields(shown: string): { text: string; fields: string } {
  const isJson = shown.startsWith('{');
  let fields = '';
  const text = shown.replace(isJson ? MANAGED_JSON : MANAGED_YAML, (_, head: string, folded: string) => {
    fields = folded;
    return isJson ? `${head}…` : `${head} […]\n`;
  });
  return { text, fields };
}

/** The language whose colours suit a value as it is stored. */
export function languageOf(key: string, value: string): View {
  if (kindOf(key, value).endsWith('json')) return 'json';
  const first = /^(?!#|\s*$).*/m.exec(value.slice(0, 4096))?.[0] ?? '';
  return /\.ya?ml$/.test(key) || /^\ufeff?(---|- |[\w./-]+:( |$))/.test(first) ? 'yaml' : 'text';
}
