import type { Stage } from './stage.ts';

/** A program that people run on etcd. */
export interface Consumer {
  readonly name: string;
  /** The etcd that is the control: 3.5 for clients of the JSON gateway, and otherwise 3.7. */
  readonly control: '3.5' | '3.7';
  /** True if it drops packets. It then runs with its members in a network namespace, and `--latest` does not apply to it. */
  readonly needsOwnNetwork?: boolean;
  /** Installs the pinned release, or the newest one, unless it is there already. */
  install(isLatest: boolean): Promise<Installed>;
}

export interface Installed {
  readonly version: string;
  /** Each is played on a new cluster, and throws if the program's result is wrong. */
  readonly scenarios: readonly Scenario[];
}

export interface Scenario {
  readonly title: string;
  /** Further flags for the members. */
  readonly flags?: readonly string[];
  play(stage: Stage): Promise<void>;
}
