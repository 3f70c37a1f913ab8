/**
 * Replaces one program's files by the other's, safely against a crash at any step. `truncate-log` replaces a log in the same way.
 *
 * 1. The new files are written into staging directories. The old program can still start, and they are then discarded.
 * 2. A plan of renames is written, and its directory is renamed to {@link SWITCH_NAME}. This decides the switch. etcd cannot
 *    start while that directory exists.
 * 3. The plan is carried out. Each step can be repeated, so whoever finds the plan after a crash finishes it.
 * 4. The plan is removed.
 *
 * Everything that a stage has changed is synced before the next one begins, since the directories may be on different disks.
 */
import * as fs from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { DataDirError } from '../../../store/storage/index.ts';
import { publish, syncDirOf } from '../../node/fs/publish.ts';
import { makeFolder, writeSmallFile } from '../copies/files.ts';
import {
  DATABASE_DIR_IN_SNAP,
  DRAFT_NAME,
  isBelow,
  isPresent,
  type Layout,
  namesIn,
  STAGED_DATABASE_NAME,
  STAGED_LOG_NAME,
  SWITCH_NAME,
} from './layout.ts';

export interface Step {
  /**
   * `install` renames a new file over whatever has its name. `keep` renames an old file unless that was done before: a failed
   * start of etcd may have made another of the same name since.
   */
  readonly action: 'install' | 'keep';
  readonly from: string;
  readonly to: string;
}

/** Paths are stored relative to a directory, because the next container may mount it elsewhere. */
type StoredPath = readonly [base: 'memberDir' | 'walDir', path: string];
type StoredStep = readonly [action: Step['action'], from: StoredPath, to: StoredPath];

const PLAN_NAME = 'plan.json';

/** Decides the switch. The files to install must be synced, and the directories that the steps name must exist. */
export function decideSwitch(layout: Layout, steps: readonly Step[]): void {
  const store = (path: string): StoredPath => {
    const base = isBelow(path, layout.walDir) && !isBelow(path, layout.memberDir) ? 'walDir' : 'memberDir';
    return [base, relative(layout[base], path)];
  };
  const plan = steps.map(({ action, from, to }): StoredStep => [action, store(from), store(to)]);
  const draft = join(layout.walDir, DRAFT_NAME);
  makeFolder(draft);
  writeSmallFile(join(draft, PLAN_NAME), JSON.stringify(plan));
  syncDirsOf(steps);
  publish(draft, join(layout.walDir, SWITCH_NAME));
}

/** Completes the switch that was decided, if there is one, and discards what an undecided one has left. */
export function finishSwitch(layout: Layout): void {
  const decided = join(layout.walDir, SWITCH_NAME);
  if (isPresent(decided)) {
    syncDirOf(decided);
    const steps = readPlan(layout, join(decided, PLAN_NAME));
    for (const step of steps) {
      // A new file takes the name of an old one only once that is durably kept.
      if (step.action === 'install') syncDirsOf(steps.filter(({ from }) => from === step.to));
      carryOut(step);
    }
    syncDirsOf(steps);
    fs.renameSync(decided, join(layout.walDir, DRAFT_NAME));
    syncDirOf(decided);
  }
  discardStaged(layout);
}

function carryOut({ action, from, to }: Step): void {
  if (isPresent(from) && (action === 'install' || !isPresent(to))) fs.renameSync(from, to);
  if (action === 'install' && !isPresent(to)) {
    throw new DataDirError(
      `cannot finish replacing the member's files: ${from} is missing; is its disk mounted?`,
    );
  }
}

function readPlan(layout: Layout, path: string): Step[] {
  const load = ([base, name]: StoredPath): string => resolve(layout[base], name);
  const text = fs.readFileSync(path, 'utf8');
  try {
    const plan = JSON.parse(text) as StoredStep[];
    return plan.map(([action, from, to]) => ({ action, from: load(from), to: load(to) }));
  } catch {
    throw new DataDirError(`cannot finish replacing the member's files: ${path} is damaged`);
  }
}

function discardStaged({ memberDir, snapDir, walDir }: Layout): void {
  const paths = [
    join(walDir, DRAFT_NAME),
    join(walDir, STAGED_LOG_NAME),
    join(memberDir, STAGED_DATABASE_NAME),
    join(snapDir, STAGED_DATABASE_NAME),
  ];
  for (const path of paths.filter(isPresent)) fs.rmSync(path, { recursive: true });
  removeIfEmpty(join(snapDir, DATABASE_DIR_IN_SNAP));
  removeIfEmpty(snapDir);
}

/** Leaves links and mount points, too. */
export function removeIfEmpty(dir: string): void {
  try {
    if (fs.lstatSync(dir).isDirectory() && namesIn(dir).length === 0) fs.rmdirSync(dir);
  } catch {
    // It is missing or cannot be removed, and does no harm either way.
  }
}

function syncDirsOf(steps: readonly Step[]): void {
  const byDir = new Map(steps.flatMap(({ from, to }) => [from, to]).map((path) => [dirname(path), path]));
  for (const [dir, path] of byDir) if (isPresent(dir)) syncDirOf(path);
}
