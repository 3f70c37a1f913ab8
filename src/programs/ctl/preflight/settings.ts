/** Finds the flags and feature gates of the running members that Quoin would refuse or ignore. */

import { type Facts, isQuoin, type MemberFacts, nameOf } from '../../../admin/doctor/index.ts';
import { refusalOf } from '../../../base/flags/retired-flags.ts';
import { GATES, isTrue, whyIgnored } from '../../../host/config/feature-gates.ts';
import { GATE_FLAGS, KNOWN_FLAGS } from '../../../host/config/flags/flag-aliases.ts';
import type { Remark } from '../../tool/preflight-report.ts';

/** The feature gates on the command line, and those that the metrics show to differ from their defaults. */
function gatesOf({ flags, metrics }: MemberFacts): Map<string, boolean> {
  const gates = new Map<string, boolean>();
  for (const [name, { isOnByDefault }] of GATES) {
    const value = metrics?.sum('etcd_server_feature_enabled', { name });
    if (value === Number(!isOnByDefault)) gates.set(name, !isOnByDefault);
  }
  for (const [flag, name] of GATE_FLAGS) if (flags?.has(flag)) gates.set(name, isTrue(flags.get(flag)!));
  for (const [, name, value] of (flags?.get('feature-gates') ?? '').matchAll(/(\w+)\s*=\s*(\w+)/g))
    gates.set(name!, isTrue(value!));
  return gates;
}

export function refusedSettings({ members }: Facts): Remark[] {
  return members.flatMap((member) => {
    const refused = (setting: string, why: string): Remark[] => [
      {
        code: 'flag-refused',
        message: `${nameOf(member)} runs with ${setting}, which Quoin refuses (${why}).`,
      },
    ];
    // A later release of Quoin may know more than this one.
    if (isQuoin(member)) return [];
    const flags = [...(member.flags ?? [])].flatMap(([name, value], at, all) => {
      // A value that begins with a hyphen was read as the next flag.
      const [before = '', itsValue] = all[at - 1] ?? [];
      const isValue = itsValue === 'true' && KNOWN_FLAGS.get(before)?.kind !== 'bool';
      const why = KNOWN_FLAGS.has(name) || isValue ? refusalOf(name, value) : 'it does not know this flag';
      return why === undefined ? [] : refused(`--${name}`, why);
    });
    const unknownGates = [...gatesOf(member).keys()].filter((name) => !GATES.has(name));
    return [...flags, ...unknownGates.flatMap((name) => refused(name, 'it does not know this feature gate'))];
  });
}

export function ignoredSettings({ members }: Facts): Remark[] {
  const users = new Map<string, string[]>();
  for (const member of members.filter((each) => !isQuoin(each))) {
    const note = (setting: string, why: string): void => {
      const text = `Quoin ignores ${setting} (${why.replace(/\.$/, '')}).`;
      users.set(text, [...(users.get(text) ?? []), nameOf(member)]);
    };
    for (const [name, value] of member.flags ?? []) {
      const spec = KNOWN_FLAGS.get(name);
      const isIgnored = spec?.status === 'accepted' || spec?.status === 'retired';
      if (isIgnored && refusalOf(name, value) === undefined) note(`--${name}`, spec.usage);
    }
    for (const [name, isOn] of gatesOf(member)) {
      const why = whyIgnored(name, isOn);
      if (why !== undefined) note(`the feature gate ${name}=${isOn}`, why);
    }
  }
  return [...users].map(([text, names]) => ({
    code: 'flag-ignored',
    message: `${names.join(', ')}: ${text}`,
  }));
}
