/** A condition of a transaction as text: `mod("key") > "0"`. */

import type { Draft } from '../../clients/client/index.ts';
import { type Compare, CompareResult, CompareTarget } from '../../rpc/wire/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { goUnquoted } from '../tool/go-text.ts';
import { orRefuse, parseInt64 } from './numbers.ts';
import { GO_SPACES } from './words.ts';

const INVALID_INPUT = 3;

const OPERATORS: Readonly<Record<string, CompareResult>> = {
  '=': CompareResult.EQUAL,
  '!=': CompareResult.NOT_EQUAL,
  '>': CompareResult.GREATER,
  '<': CompareResult.LESS,
};

const QUOTED = '"(?:[^"\\\\]|\\\\[^\\n])*"|`[^`]*`';
const SPACES = `[${GO_SPACES}]*`;
const FULL = new RegExp(`^${SPACES}(${QUOTED})\\)${SPACES}([^${GO_SPACES}"\`]+)${SPACES}(${QUOTED})`);

export function parseCompare(line: string): Draft<Compare> {
  const open = line.indexOf('(');
  if (open < 0) throw malformed(line, '');
  const target = line.slice(0, open);
  const match = FULL.exec(line.slice(open + 1));
  if (match === null) throw malformed(line, `; got ${target}("")  ""`);
  if (open + 1 + match[0].length < line.length)
    throw malformed(line, ' (text follows the condition; write each condition on a line of its own)');
  const key = goUnquoted(match[1]!);
  const value = goUnquoted(match[3]!);
  if (key === undefined || value === undefined) throw malformed(line, `; got ${target}("")  ""`);
  const result = Object.hasOwn(OPERATORS, match[2]!) ? OPERATORS[match[2]!] : undefined;
  if (result === undefined) throw malformed(line, ` (unknown operator ${match[2]})`);
  return { key, result, ...targetOf(target, value, line) };
}

function targetOf(target: string, value: Uint8Array, line: string): Draft<Compare> {
  const text = Buffer.from(value).toString();
  const number = (base?: 16): bigint =>
    orRefuse(
      () => parseInt64(text, base),
      () => `invalid txn compare request: ${line}`,
      INVALID_INPUT,
    );
  switch (target) {
    case 'ver':
    case 'version':
      return { target: CompareTarget.VERSION, version: Number(number()) };
    case 'c':
    case 'create':
      return { target: CompareTarget.CREATE, createRevision: Number(number()) };
    case 'm':
    case 'mod':
      return { target: CompareTarget.MOD, modRevision: Number(number()) };
    case 'val':
    case 'value':
      return { target: CompareTarget.VALUE, value };
    case 'lease':
      return { target: CompareTarget.LEASE, lease: number(16) };
    default:
      throw malformed(line, ` (unknown target ${target})`);
  }
}

function malformed(line: string, detail: string): CommandError {
  return new CommandError(`malformed comparison: ${line}${detail}`, INVALID_INPUT);
}
