/**
 * Finds processes that look like one cluster but are not: different incarnations of a cluster, different clusters in
 * one list of desired members, and two processes that act as the same member.
 */
import { shellWord } from '../../../base/stdx/index.ts';
import { type Voice, voicesOf } from '../conditions.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { groupsOf } from '../groups.ts';

export function checkIncarnations(facts: Facts): Finding[] {
  const voices = voicesOf(facts);
  const differing = histories(voices);
  // Members also report a peer of another incarnation as another cluster, and one remedy covers both.
  return [...(differing.length > 0 ? differing : clusters(voices)), ...twins(voices), ...replaced(voices)];
}

/** True if the members may hold unrelated data, so that neither a majority nor the member list proves anything. */
export function isSplit(facts: Facts): boolean {
  return histories(voicesOf(facts)).length > 0;
}

/** Goes before the remedy of a conflict that is known only from the members' memory. */
const MAY_BE_OVER =
  'Members keep reporting a conflict for a minute, so if you have just resolved it, run doctor again later. ';

const labelsOf = (voices: readonly Voice[]): string[] => [...new Set(voices.map(({ label }) => label))];

/** The processes that have met a conflict of this kind, and a sentence for each. Only root gets the members' own. */
function reported(voices: readonly Voice[], kind: string, what: string): [Voice[], string[]] {
  const reporters = voices.filter(({ condition }) => condition.conflicts.some((each) => each.kind === kind));
  const texts = reporters.flatMap(({ label, condition }) =>
    condition.conflicts
      .filter((each) => each.kind === kind)
      .map(({ text }) => text || `${label} has met ${what}`),
  );
  return [reporters, [...new Set(texts)]];
}

/** The larger side may be the empty one, so no side is blamed. */
function histories(voices: readonly Voice[]): Finding[] {
  const split = groupsOf(voices, ({ condition }) => condition.clusterId)
    .map((cluster) => groupsOf(cluster, ({ condition }) => condition.history))
    .filter((sides) => sides.length > 1)
    .flat();
  const [reporters, texts] = reported(
    voices,
    'history',
    'a member of a separate cluster with the same cluster ID',
  );
  if (split.length === 0 && reporters.length === 0) return [];
  const shown = split.map((side) => `${labelsOf(side).join(', ')}: ${side[0]!.condition.history}`);
  const sources = split.flatMap((side) => side.find(({ endpoint }) => endpoint !== undefined) ?? []);
  const snapshots =
    sources.length === 0
      ? ''
      : ' Before you stop any member, save a snapshot of each cluster that is serving:';
  return [
    {
      severity: 'error',
      code: 'histories-differ',
      subjects: labelsOf(split.length > 0 ? split.flat() : reporters),
      problem: `these members have the same cluster ID, but belong to separate clusters (${(split.length > 0 ? shown : texts).join('; ')})`,
      reason:
        'This happens after a second bootstrap, a restore, or a start with --force-new-cluster. Each cluster may have writes that the others lack.',
      remedy: `${split.length > 0 ? '' : MAY_BE_OVER}Delete nothing, and decide which cluster to keep. It need not be the one with the most members. Then stop each member of the other clusters, run "quoinutl copies set-aside --data-dir DIR" for it, and start it again. Its old data is kept in a preserved data directory.${snapshots}`,
      commands: sources.map(
        ({ condition, endpoint }) =>
          `snapshot save ${shellWord(`backup-${condition.history}.db`)} --endpoints=${shellWord(endpoint!)}`,
      ),
    },
  ];
}

function clusters(voices: readonly Voice[]): Finding[] {
  const split = groupsOf(voices, ({ condition }) => condition.wantedDigest)
    .map((list) => groupsOf(list, ({ condition }) => condition.clusterId))
    .filter((sides) => sides.length > 1)
    .flat();
  const [reporters, texts] = reported(
    voices,
    'cluster',
    'another cluster at the address of a desired member',
  );
  if (split.length === 0 && reporters.length === 0) return [];
  const shown = split.map((side) => `${labelsOf(side).join(', ')}: cluster ${side[0]!.condition.clusterId}`);
  return [
    {
      severity: 'error',
      code: 'list-spans-clusters',
      subjects: labelsOf(split.length > 0 ? split.flat() : reporters),
      problem: `the desired members belong to different clusters (${(split.length > 0 ? shown : texts).join('; ')})`,
      reason:
        'The autopilot never merges clusters, so each keeps its own data, with fewer members than desired.',
      remedy: `${split.length > 0 ? '' : MAY_BE_OVER}If the list of desired members has a wrong address, correct it. If the members are meant to be one cluster, decide whose data to keep. Then stop each member of the other clusters, run "quoinutl copies set-aside --data-dir DIR" for it, and start it again.`,
      commands: [],
    },
  ];
}

function replaced(voices: readonly Voice[]): Finding[] {
  const recordOf = ({ condition }: Voice) => condition.conflicts.find(({ kind }) => kind === 'replaced');
  const reporters = voices.filter(recordOf);
  if (reporters.length === 0) return [];
  // All members say the same, but only to root.
  const text = reporters.map((each) => recordOf(each)!.text).find(Boolean);
  return [
    {
      severity: 'error',
      code: 'cluster-replaced',
      subjects: labelsOf(reporters),
      problem: text ?? 'the archive records that a restore has replaced this cluster',
      reason:
        'The restored cluster lacks the writes that this one accepts. This one does not serve after a full stop, or after half a minute without a leader.',
      remedy:
        'If this cluster is the one to keep, stop the restored one, and withdraw the record with "quoinutl backup reinstate --cluster-file FILE", using the file of one of these members. Otherwise stop these members, and run "quoin join" on their hosts with the file of the restored cluster.',
      commands: [],
    },
  ];
}

function twins(voices: readonly Voice[]): Finding[] {
  const idOf = ({ condition: { clusterId, history, memberId } }: Voice): string =>
    memberId && `${clusterId} ${history} ${memberId}`;
  const pairs = groupsOf(voices, idOf).filter(
    (same) => new Set(same.map(({ condition }) => condition.name)).size > 1,
  );
  const [reporters, texts] = reported(voices, 'twin', "a second process with one member's name or ID");
  if (pairs.length === 0 && reporters.length === 0) return [];
  const shown = pairs.map(
    (same) => `${labelsOf(same).join(' and ')} are both ${same[0]!.condition.memberId}`,
  );
  return [
    {
      severity: 'error',
      code: 'member-twin',
      subjects: labelsOf(pairs.length > 0 ? pairs.flat() : reporters),
      problem: `two processes act as one member (${[...shown, ...texts].join('; ')})`,
      reason:
        'Only one of them can take part in the cluster. The usual causes are a cloned disk and an old host that has returned.',
      remedy: `${pairs.length > 0 ? '' : MAY_BE_OVER}Stop the process that is not at the peer URL in the member list. To make it a separate member, give it another name, and run "quoinutl copies set-aside --data-dir DIR" for it.`,
      commands: ['member list'],
    },
  ];
}
