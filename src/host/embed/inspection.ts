/** Wires the inspection service to a real member. */
import {
  ClusterView,
  type Endpoint,
  type Exposition,
  type HostFacts,
  inspectionService,
  knownUser,
  memberReport,
  REVISION_TIME_MS,
  RevisionTimes,
  SlowRequests,
} from '../../member/api/index.ts';
import type { Closing, Condition } from '../../member/lifecycle/index.ts';
import type { Routes } from '../../member/peer/index.ts';
import type { AutomaticActions } from '../../member/server/index.ts';
import type { MethodHandler } from '../../rpc/transport/index.ts';
import type { ReloadingFiles } from '../node/tls/reloading-files.ts';
import type { Audit } from './audit.ts';
import type { MemberBackup } from './backup/member-backup.ts';
import type { OpenMember } from './open-member.ts';
import { peerCaller } from './peer-network.ts';

export interface InspectionSetup {
  readonly actions: AutomaticActions;
  readonly peerTls: ReloadingFiles;
  readonly routes: Routes;
  readonly consoleUrl: string | undefined;
  readonly backup: MemberBackup | undefined;
  readonly audit: Audit | undefined;
  readonly closing: Closing;
  readonly condition: () => Condition;
  readonly host: () => HostFacts;
  readonly refreshHost: () => Promise<void>;
  readonly fatal: (error: Error) => void;
}

export interface OpenInspection {
  readonly methods: readonly [string, MethodHandler][];
  readonly members: ClusterView['members'];
  readonly slowRequests: SlowRequests;
  /** For the peer port. */
  readonly reportEndpoint: Endpoint;
  /** Starts recording the times of revisions. Call it once the member has caught up. */
  start(): void;
}

export function openInspection(
  { context, member, backend, network, watchable }: OpenMember,
  writeMetrics: (out: Exposition) => void,
  { actions, peerTls, routes, consoleUrl, closing, fatal, condition, refreshHost }: InspectionSetup,
  sharedSettings: ReadonlyMap<string, string>,
): OpenInspection {
  const http = routes.follow(peerCaller(peerTls));
  closing.add(() => http.close());
  const startSeconds = Math.round(Date.now() / 1000 - process.uptime());
  const consoleMetric = consoleUrl === undefined ? '' : `quoin_console_info{url="${consoleUrl}"} 1\n`;
  const processMetrics = `process_start_time_seconds ${startSeconds}\nnodejs_version_info 1\n${consoleMetric}`;
  const slowRequests = new SlowRequests({
    member,
    userOf: (call) => knownUser(context, call),
  });
  const settings = [...sharedSettings].map(([name, value]) => `${name}=${value}`);
  const reported = { settings, context, backend, actions, condition, writeMetrics, processMetrics };
  const ownReport = () => memberReport({ ...reported, slowRequests: slowRequests.recent });
  const view = new ClusterView({ member, network, http, ownReport, refreshHost });
  const members = () => view.members();
  const times = new RevisionTimes();
  return {
    methods: inspectionService(context, { watchable, times, members, onError: fatal }),
    members,
    slowRequests,
    reportEndpoint: view.endpoint,
    start() {
      const note = (): void => times.note(member.machine.store.revision, Date.now());
      note();
      const timer = setInterval(note, REVISION_TIME_MS).unref();
      closing.add(() => clearInterval(timer));
    },
  };
}
