/** The metrics of automatic actions, which etcd does not have. */
import type { AutomaticActions } from '../../server/index.ts';
import type { Exposition } from './exposition.ts';

export function writeActionMetrics(out: Exposition, actions: AutomaticActions): void {
  const totals = [...actions.totals];
  out.series(
    'quoin_automatic_actions_total',
    'counter',
    'The total number of actions that this member has taken automatically.',
    totals.map(([action, { count }]) => [{ action }, count]),
  );
  out.series(
    'quoin_automatic_action_last_timestamp_seconds',
    'gauge',
    'The Unix time at which this member last took the action.',
    totals.map(([action, { lastWallTime }]) => [{ action }, lastWallTime / 1000]),
  );
}
