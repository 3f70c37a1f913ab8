/** Checks of the requests that programs give to `client.rpc`. The encoder would skip a field that it does not know. */
import { Kind, type MessageCodec, type MessageField, type MessageType } from '../../../rpc/wire/index.ts';
import { EXPIRES, GUARDS, OptionRules, SELECTS_KEYS, SELECTS_REVISION, type Warn } from './options.ts';
import { ANYTHING, ID, isBytes, OBJECT, rule, STRING, type ValueRule } from './values.ts';

const BYTES = rule('a Uint8Array', isBytes);
const INTEGER = rule('a whole number', Number.isInteger);
const BRANCHES = ['then', 'do', 'else'];

const rulesByType = new WeakMap<MessageCodec, OptionRules>();

function fieldsOf(type: MessageCodec): readonly MessageField[] {
  return (type as MessageType<unknown>).fields;
}

function elementRuleOf({ kind }: MessageField): ValueRule {
  switch (kind) {
    case Kind.BYTES:
      return BYTES;
    case Kind.INT64_ID:
    case Kind.UINT64_ID:
      return ID;
    case Kind.MESSAGE:
      return OBJECT;
    case Kind.STRING:
      return STRING;
    case Kind.BOOL:
      return ANYTHING;
    default:
      return INTEGER;
  }
}

function ruleOf(field: MessageField): ValueRule {
  const element = elementRuleOf(field);
  if (!field.repeated) return element;
  const expected = `an array in which each element is ${element.expected}`;
  return rule(expected, (value) => Array.isArray(value) && value.every(element.accepts));
}

function rulesOf(type: MessageCodec): OptionRules {
  let rules = rulesByType.get(type);
  if (rules === undefined) {
    const fields = Object.fromEntries(fieldsOf(type).map((field) => [field.property, ruleOf(field)]));
    // A misspelt field is as dangerous as a foreign one.
    const own = Object.keys(fields);
    rules = new OptionRules(fields, own, BRANCHES, SELECTS_KEYS, SELECTS_REVISION, GUARDS, EXPIRES);
    rulesByType.set(type, rules);
  }
  return rules;
}

export function checkMessage(
  call: string,
  type: MessageCodec,
  message: unknown,
  warn: Warn | undefined,
): void {
  rulesOf(type).check(call, message, warn);
  for (const field of fieldsOf(type)) {
    const value = (message as Record<string, unknown> | undefined)?.[field.property];
    if (field.kind !== Kind.MESSAGE || value === undefined) continue;
    for (const each of field.repeated ? (value as unknown[]) : [value]) {
      checkMessage(`${call}: ${field.property}`, field.message!(), each, warn);
    }
  }
}
