/** Compares the cluster with what its members' settings ask for. */

import { canonicalUrl } from '../../../base/stdx/index.ts';
import { type Voice, voicesOf } from '../conditions.ts';
import { type Facts, votersOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { groupsOf } from '../groups.ts';
import { isSplit } from './incarnations.ts';

export function checkAutopilot(facts: Facts): Finding[] {
  const voices = voicesOf(facts);
  return [
    ...missingVoters(facts, voices),
    ...lists(voices),
    ...voices.flatMap(blocked),
    ...voices.flatMap((voice) => forced(facts, voice)),
  ];
}

export function hasAutopilot(facts: Facts): boolean {
  return voicesOf(facts).some(({ member, condition }) => member !== undefined && condition.wantedCount > 0);
}

/** True if an autopilot is to add voters, so that nobody else should. */
export function wantsMoreVoters(facts: Facts): boolean {
  return missingVoters(facts, voicesOf(facts)).length > 0;
}

function missingVoters(facts: Facts, voices: readonly Voice[]): Finding[] {
  const voters = votersOf(facts);
  const [most] = voices
    .filter(({ member }) => member !== undefined)
    .sort((a, b) => b.condition.wantedCount - a.condition.wantedCount);
  if (most === undefined || most.condition.wantedCount <= voters.length) return [];
  const isVoter = (entry: string): boolean =>
    voters.some(
      ({ name, peerUrls }) =>
        entry.startsWith(`${name}=`) ||
        peerUrls.some((url) => canonicalUrl(entry).endsWith(`=${canonicalUrl(url)}`)),
    );
  const absent = most.condition.wanted
    .filter((entry) => !isVoter(entry))
    .map((entry) => entry.split('=')[0]!);
  return [
    {
      severity: 'error',
      code: 'voters-missing',
      ...(isSplit(facts) && { variant: 'later' }),
      subjects: [...new Set(absent)],
      problem: `${most.label} is configured for ${most.condition.wantedCount} members, but the cluster has ${voters.length === 1 ? '1 voter' : `${voters.length} voters`}`,
      reason:
        'Writes are acknowledged with fewer replicas than intended, and the cluster tolerates fewer failures.',
      remedy: isSplit(facts)
        ? 'First follow the steps for the separate clusters that have the same cluster ID.'
        : 'Start the missing members. They join automatically. If one is running but does not join, add it to --endpoints to see why. If the cluster is meant to be smaller, lower --autopilot-size (or the number in --autopilot-size-file), or shorten --initial-cluster.',
      commands: [],
    },
  ];
}

function lists(voices: readonly Voice[]): Finding[] {
  const groups = groupsOf(voices, ({ condition }) => condition.wantedDigest);
  if (groups.length < 2) return [];
  const shown = groups.map((group) => {
    const { wanted, wantedCount, wantedDigest } =
      group.find(({ condition }) => condition.wanted.length > 0)?.condition ?? group[0]!.condition;
    return `${group.map(({ label }) => label).join(', ')}: ${wanted.join() || `list ${wantedDigest} of ${wantedCount}`}`;
  });
  return [
    {
      severity: 'warning',
      code: 'lists-differ',
      subjects: groups.flat().map(({ label }) => label),
      problem: `the lists of desired members differ (${shown.join('; ')})`,
      reason:
        'The autopilot does not remove a lost member until all members have the same list. A difference is normal while a change is being rolled out.',
      remedy: 'Give every member the same --initial-cluster and the same cluster size.',
      commands: [],
    },
  ];
}

function blocked({ label, condition, endpoint, member }: Voice): Finding[] {
  const isServing = endpoint !== undefined || member?.status !== undefined;
  if (!isServing || condition.reason === '') return [];
  return [
    {
      severity: 'warning',
      code: 'autopilot-blocked',
      subjects: [label],
      problem: `reports: ${condition.reason}`,
      reason: 'The autopilot makes no change that it cannot prove to be safe.',
      remedy: "Follow the member's instructions. It continues automatically once the cause is fixed.",
      commands: [],
    },
  ];
}

function forced(facts: Facts, { label, condition, member }: Voice): Finding[] {
  if (!condition.forced) return [];
  const isAlone = member !== undefined && facts.members.length === 1 && condition.wantedCount <= 1;
  return [
    {
      severity: isAlone ? 'warning' : 'error',
      code: 'force-new-cluster-set',
      subjects: [label],
      problem: 'was started with --force-new-cluster',
      reason:
        'Each start with this flag turns the member into a separate cluster, which the other members are not part of.',
      remedy:
        'Remove --force-new-cluster or ETCD_FORCE_NEW_CLUSTER from its settings, and restart it. If the other members are still serving without it, it can rejoin them after you stop it and run "quoinutl copies set-aside --data-dir DIR".',
      commands: [],
    },
  ];
}
