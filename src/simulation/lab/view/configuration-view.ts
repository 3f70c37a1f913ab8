import { type ConfState, EMPTY_CONF_STATE } from '../../../raft/index.ts';
import type { Directory } from './directory.ts';
import type { ConfigurationView } from './member-view.ts';

export const NO_CONFIGURATION: ConfigurationView = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  joint: false,
};

/** The view of a member's configuration, rebuilt when the configuration changes. */
export class ConfigurationViewBuilder {
  #seen: ConfState = EMPTY_CONF_STATE;
  #view: ConfigurationView = NO_CONFIGURATION;

  look(conf: ConfState, directory: Directory): ConfigurationView {
    if (conf === this.#seen) return this.#view;
    this.#seen = conf;
    const numbers = (ids: readonly bigint[]): number[] =>
      ids.map((id) => directory.numberOf(id)).sort((a, b) => a - b);
    this.#view = {
      voters: numbers(conf.voters),
      votersOutgoing: numbers(conf.votersOutgoing),
      learners: numbers([...conf.learners, ...conf.learnersNext]),
      joint: conf.votersOutgoing.length > 0,
    };
    return this.#view;
  }
}
