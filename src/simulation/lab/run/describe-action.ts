import type { LabAction } from '../script/action.ts';

/** Formats an action for lists and fingerprints: `crash member=2 losesUnsynced=true`. */
export function describeAction(action: LabAction): string {
  const { kind, ...rest } = action;
  const words = Object.entries(rest).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [kind, ...words].join(' ');
}
