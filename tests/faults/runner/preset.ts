/** A preset is an npm script: its flags, its faults, and the checks that it adds to the runner's. */
import type { RunResult } from './runner.ts';

export type Flags = Record<string, number | string | boolean | string[]>;

export interface Preset<F extends Flags = Flags> {
  /** The flags besides `--seed`, with their defaults. */
  readonly defaults: F;
  run(flags: F, seed: number, log: (line: string) => void): Promise<RunResult>;
  /** For a preset that runs consecutive seeds, `--parallel` at a time. */
  readonly series?: {
    /** The flag that limits the number of seeds. */
    readonly countFlag: string;
    isOver?(flags: F, failures: number): boolean;
    printSummary?(): void;
  };
}

export function preset<F extends Flags>(definition: Preset<F>): Preset<F> {
  return definition;
}
