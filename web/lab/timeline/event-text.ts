/** An event in the reader's language: what was done, and what the core decided and why. */
import type { TraceLine, TraceValues } from '../../../src/simulation/lab/index.ts';
import { known, t } from '../i18n/index.ts';

/** Values that are words of the engine, and where their texts are. */
const WORDS: Readonly<Record<string, string>> = {
  role: 'role',
  reason: 'reason',
  refusalReason: 'reason',
  ok: 'trace',
};

export function traceText({ kind, values }: TraceLine): string {
  const told: Record<string, string | number> = {};
  for (const [name, value] of Object.entries(values)) {
    const topic = WORDS[name];
    told[name] = (topic === undefined ? undefined : known(`${topic}.${value}`)) ?? value;
  }
  const { preVote, granted } = values;
  if (preVote !== undefined) told['vote'] = t(preVote === 'yes' ? 'trace.pre-vote' : 'trace.vote');
  // Of a count it is a number, of an answer yes or no.
  if (typeof granted === 'string') told['answer'] = t(granted === 'yes' ? 'trace.yes' : 'trace.no');
  return t(`trace.${kind}`, told);
}

/** `crash member=2 losesUnsynced=true`, as the engine has it, in words. */
export function actionText(action: string): string {
  const [kind = '', ...fields] = action.split(/ (?=\w+=)/);
  return known(`action.${kind}`, valuesOf(fields)) ?? action;
}

function valuesOf(fields: readonly string[]): TraceValues {
  const values: Record<string, string | number> = {};
  for (const field of fields) {
    const at = field.indexOf('=');
    const value: unknown = parsed(field.slice(at + 1));
    values[field.slice(0, at)] = Array.isArray(value)
      ? value.map((group) => (Array.isArray(group) ? group.join(' ') : String(group))).join(' | ')
      : String(value);
  }
  return values;
}

/** A value may hold a space and an equals sign, and is cut in two then: it is shown as it is. */
function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return json;
  }
}
