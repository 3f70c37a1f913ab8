/** A member's account of its own state, for its peers and for the inspection service. */

import type { MemberReport, MemberView, SlowRequest } from '../../../rpc/wire/index.ts';
import type { Condition } from '../../lifecycle/index.ts';
import type { AutomaticActions } from '../../server/index.ts';
import { Exposition } from '../metrics/exposition.ts';
import type { ApiContext } from '../v3/context.ts';
import { type MaintainedBackend, statusOf } from '../v3/maintenance/maintenance.ts';
import { conditionMessage, publicCondition } from './condition.ts';

/** What `doctor` and the console need. The number of keys is left out, because not every user may know it. */
const REPORTED = new Set([
  'etcd_disk_wal_fsync_duration_seconds',
  'etcd_disk_backend_commit_duration_seconds',
  'etcd_server_leader_changes_seen_total',
  'etcd_server_request_duration_seconds',
  'etcd_network_active_peers',
  'etcd_network_disconnected_peers_total',
  'etcd_debugging_mvcc_compact_revision',
  'etcd_debugging_mvcc_current_revision',
  'etcd_debugging_mvcc_watcher_total',
]);

export interface ReportParts {
  readonly context: ApiContext;
  readonly backend: Pick<MaintainedBackend, 'size'>;
  readonly actions: AutomaticActions;
  readonly condition: () => Condition;
  readonly slowRequests: readonly SlowRequest[];
  readonly settings: readonly string[];
  readonly writeMetrics: (out: Exposition) => void;
  /** Further metrics, as text. */
  readonly processMetrics: string;
}

export function memberReport({
  context,
  backend,
  actions,
  condition,
  slowRequests,
  settings,
  writeMetrics,
  processMetrics,
}: ReportParts): MemberReport {
  const { member } = context;
  const out = new Exposition((name) => REPORTED.has(name) || name.startsWith('quoin_'));
  writeMetrics(out);
  return {
    status: statusOf(context, backend),
    serving: member.isReady,
    wallTimeMs: Math.round(member.clock.wallTime()),
    electionMs: member.options.electionMs,
    metrics: out.text(processMetrics).replace(/^#.*\n/gm, ''),
    actions: actions.recent.map(({ action, reason, wallTime }) => ({
      action,
      reason,
      wallTimeMs: Math.round(wallTime),
    })),
    followers: member.describe().followers,
    condition: conditionMessage(condition()),
    slowRequests,
    settings,
  };
}

/** The reasons for actions, conflicts, the settings and the state of backups may name files, users and addresses, which only root may see. */
export function withoutPrivateParts(
  { report, condition, ...view }: MemberView,
  user: string | undefined,
): MemberView {
  return {
    ...view,
    condition: condition && publicCondition(condition),
    report: report && {
      ...report,
      metrics: report.metrics.replace(/^quoin_backup_.*\n/gm, ''),
      settings: [],
      actions: report.actions.map((action) => ({ ...action, reason: '' })),
      condition: report.condition && publicCondition(report.condition),
      slowRequests: report.slowRequests?.filter((request) => request.user === user && user !== '') ?? [],
    },
  };
}
