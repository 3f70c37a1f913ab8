/** Turns the command line into trials. */
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { findServer } from '../../support/harness/programs.ts';
import { CONTROLS, type Control } from './controls.ts';
import { FILE_SYSTEMS } from './machine/file-systems.ts';
import { fileSystemObstacle } from './machine/obstacle.ts';
import { OPERATIONS } from './operations/index.ts';
import type { Plan } from './trial.ts';

const OPTIONS = {
  seed: { type: 'string' },
  cuts: { type: 'string', default: '10' },
  fs: { type: 'string', default: 'ext4,xfs,btrfs' },
  rotate: { type: 'boolean' },
  controls: { type: 'boolean' },
  without: { type: 'string' },
} as const;

export const USAGE =
  'npm run test:long -- power [OPERATION...] [--seed N] [--cuts N] [--fs LIST] [--rotate] [--controls] [--without WHAT]';

function wholeNumber(name: string, text: string, least: number): number {
  if (!/^\d{1,15}$/.test(text) || Number(text) < least)
    throw new Error(`--${name} takes a whole number from ${least} on.`);
  return Number(text);
}

function known<T extends object>(name: string, table: T): keyof T & string {
  if (!Object.hasOwn(table, name))
    throw new Error(`"${name}" is not one of ${Object.keys(table).join(', ')}.`);
  return name as keyof T & string;
}

/** Throws for a wrong argument. */
export function readPlans(): Plan[] {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const seed = wholeNumber('seed', values.seed ?? `${randomInt(2 ** 30)}`, 0);
  const cutsMax = wholeNumber('cuts', values.cuts, 1);
  const without = values.without === undefined ? undefined : known(values.without, CONTROLS);
  const systems = values.fs.split(',').map((name) => known(name, FILE_SYSTEMS));
  const spread = (plan: Omit<Plan, 'fileSystem'>, index: number): Plan[] =>
    systems
      .filter(
        (name) =>
          plan.without === undefined || CONTROLS[plan.without].types.includes(FILE_SYSTEMS[name]!.type),
      )
      .filter((_, at, { length }) => !values.rotate || at === (seed + index) % length)
      .map((fileSystem) => ({ ...plan, fileSystem }));
  const controls = Object.keys(values.controls ? CONTROLS : {}).map((name) => {
    const control = name as Control;
    return { operation: CONTROLS[control].operation, seed, cutsMax: 1000, without: control, isControl: true };
  });
  const names = positionals.length > 0 ? positionals : Object.keys(OPERATIONS);
  const trials = names.map((name) => ({ operation: known(name, OPERATIONS), seed, cutsMax, without }));
  const plans = [...controls.flatMap(spread), ...trials.flatMap(spread)];
  if (plans.length === 0) throw new Error(`${values.fs} cannot run without ${without}.`);
  return plans;
}

export function obstacleOf({ operation, fileSystem }: Plan): string | undefined {
  if (OPERATIONS[operation]!.needsEtcd && findServer('etcd') === undefined)
    return 'there is no etcd server (set QUOIN_ETCD to its folder)';
  return fileSystemObstacle(FILE_SYSTEMS[fileSystem]!.type);
}

export function replayLineOf({ operation, fileSystem, seed, cutsMax, without }: Plan): string {
  return `npm run test:long -- power ${operation} --fs ${fileSystem} --seed ${seed} --cuts ${cutsMax}${without ? ` --without ${without}` : ''}`;
}
