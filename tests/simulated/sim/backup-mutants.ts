/** Breaches of the rules that keep an archive true. Only runs with a backup reveal them. */
import type { ClusterMutant } from './cluster-mutants.ts';
import type { Patch } from './patched-simulator.ts';

function mutant(name: string, seed: number, ...patches: Patch[]): ClusterMutant {
  return { name: `backup: ${name}`, patches, clients: { backup: true }, seed };
}

function scripted(name: string, ...patches: Patch[]): ClusterMutant {
  return { name: `backup: ${name}`, patches, scenarios: 'backup-scripts' };
}

const patch = (file: string, find: string, replace: string): Patch => ({
  file: `member/backup/${file}`,
  find,
  replace,
});

export const BACKUP_MUTANTS: readonly ClusterMutant[] = [
  mutant(
    'flags of an earlier restore are obeyed',
    1,
    patch('read/origin', 'if (used === undefined)', 'if (true)'),
  ),
  // Each history has its own timeline.
  scripted(
    'links are not compared',
    patch(
      'format/link',
      'contradicts = (a: string, b: string): boolean =>',
      'contradicts = (a: string, b: string): boolean => false &&',
    ),
  ),
  mutant(
    'a parent that writes on is no fork',
    1,
    patch('read/forks', 'earlier.end.index <= end.index && earlier.end.time === end.time', 'true'),
  ),
  mutant(
    'a restore chooses a side of a fork',
    1,
    patch(
      'read/choice',
      'function isRival(other: Summary, chosen: Summary, target: Target): boolean {',
      'function isRival() { return false;',
    ),
  ),
  mutant(
    'a standby follows the newest timeline',
    28,
    patch('read/forks', 'let senior = rootOf(all, own);', 'let senior = all.at(-1);'),
  ),
  // A step of the clock does no lasting harm.
  mutant(
    'age is counted by the wall clock',
    113,
    patch('write/retention', 'Math.min(to.ageMs - from.ageMs, wallMs)', 'wallMs'),
  ),
  mutant(
    'a restore ignores the notes about the clock',
    7,
    patch('read/times', 'periodsOf(\n    log,\n    jumps,', 'periodsOf(log, [],'),
  ),
  mutant(
    'a wrong clock is trusted after its correction',
    10,
    patch('read/time-map', "=== 'right' ? 'doubtful' : 'wrong'", ''),
  ),
  // A restore warns where the archive shows a doubt.
  scripted(
    'a restore does not warn of a step before its time',
    patch('read/time-map', 'steps.filter((step) => step.index < index)', '[]'),
  ),
  scripted(
    'a restore does not warn of a gap in a shared timeline',
    patch('read/choice', 'mayBeShared(all, chosen) ?', 'false ?'),
  ),
  scripted(
    'a restore does not warn of an unlisted branch',
    patch('read/summary', 'others.length > 0 || ', ''),
  ),
  scripted('a base is not compared with the next segment', patch('read/summary', ' || isForeign', '')),
  scripted(
    'a base is not compared with the segment around it',
    patch('read/replay', '(isUncompared && ', '(false && '),
  ),
  // Nothing is lost in silence.
  mutant(
    'retention deletes the base that its period begins with',
    8,
    patch('write/retention', 'kept = bases[i]', 'kept = bases[i + 1] ?? bases[i]'),
  ),
  mutant(
    'retention deletes in the parent timeline',
    8,
    patch(
      'write/tasks',
      'expire(archive, timeline.id,',
      'expire(archive, (Math.floor(ageMs) % 2 && timeline.parent?.timeline) || timeline.id,',
    ),
  ),
  mutant(
    'a failed upload counts as done',
    1,
    patch(
      'write/segment-writer',
      'await archive.write(segment.name, content)',
      'await archive.write(segment.name, content).catch(() => 0)',
    ),
  ),
  mutant(
    'a time in a gap gives the state before it',
    39,
    patch('read/replay', 'gap === undefined || target.time > gap.time', 'gap === undefined'),
  ),
  mutant(
    'a merged segment lacks its last part',
    2,
    patch('write/merger', 'for (const segment of run) {', 'for (const segment of run.slice(0, -1)) {'),
  ),
];
