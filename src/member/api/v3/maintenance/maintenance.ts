/** etcdserverpb.Maintenance: the state of this member. Needs no leader and no quorum. */

import { databaseSizeFields, defragmentationFields, durationText } from '../../../../base/platform/index.ts';
import { attempt } from '../../../../base/stdx/index.ts';
import { type MethodHandler, type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import {
  AlarmAction,
  AlarmRequest,
  AlarmResponse,
  DefragmentRequest,
  DefragmentResponse,
  HashKVRequest,
  HashKVResponse,
  HashRequest,
  HashResponse,
  MoveLeaderRequest,
  MoveLeaderResponse,
  Reason,
  RequestKind,
  type ResponseHeader,
  StatusRequest,
  StatusResponse,
} from '../../../../rpc/wire/index.ts';
import type { Backend, BackendSnapshot } from '../../../../store/mvcc/index.ts';
import { alarmName } from '../../../../store/state-machine/index.ts';
import { identify, type Needed, refusalOf } from '../auth/credentials.ts';
import { type ApiContext, refuse } from '../context.ts';
import { replyWith, unaryMethod } from '../unary.ts';
import { awaitLoad, refuseForHungDisk, refusesLoads, waitForDisk } from '../wait-for-disk.ts';
import { BackendHash } from './backend-hash.ts';
import { downgradeMethod } from './downgrade.ts';
import { knownFault } from './readiness.ts';

/** The records hashed between two yields. They take a millisecond or two. */
const HASH_RECORDS_PER_TURN = 2000;

/** The backend of this member. */
export interface MaintainedBackend extends Pick<Backend, 'size' | 'snapshot'> {
  /** The file. */
  readonly path: string;
}

export function headerOf({ member, machine }: ApiContext): ResponseHeader {
  const { clusterId, memberId } = member.options;
  return { clusterId, memberId, revision: machine.store.revision, raftTerm: machine.appliedTerm };
}

/** Formats alarms as etcd 3.5 and 3.6 do, without a member id of 0 and with a trailing space. */
function errorsOf(context: ApiContext): string[] {
  const { member, machine } = context;
  const alarms = machine.alarms
    .list()
    .map(
      ({ memberId, alarm }) => `${memberId === 0n ? '' : `memberID:${memberId} `}alarm:${alarmName(alarm)} `,
    );
  const faults = [member.hasLeader ? undefined : Reason.NO_LEADER.message, knownFault(context)];
  return [...faults.filter((fault) => fault !== undefined), ...alarms];
}

export function statusOf(context: ApiContext, backend: Pick<Backend, 'size'>): StatusResponse {
  const { member, machine } = context;
  const { target } = machine.downgrade;
  const { allocatedBytes, inUseBytes } = backend.size();
  return {
    header: headerOf(context),
    version: context.options.version,
    dbSize: allocatedBytes,
    leader: member.leader,
    raftIndex: member.commitIndex,
    raftTerm: member.term,
    raftAppliedIndex: machine.appliedIndex,
    errors: errorsOf(context),
    dbSizeInUse: inUseBytes,
    isLearner: member.isLearner,
    storageVersion: context.machine.version.orOf(context.options.version),
    dbSizeQuota: member.storageChecks.quota.bytes,
    downgradeInfo: { enabled: target.enabled, targetVersion: target.version },
  };
}

function statusMethod(context: ApiContext, backend: MaintainedBackend): MethodHandler {
  const response = (call: ServerCall): void =>
    replyWith(context, call, StatusResponse, statusOf(context, backend));
  return unaryMethod(context, StatusRequest, response, { servesLearner: true, needs: 'user' });
}

/** The response has no header, as in etcd. */
function moveLeaderMethod(context: ApiContext): MethodHandler {
  const move = (call: ServerCall, request: MoveLeaderRequest): void =>
    context.member.transferLeadership(request.targetId, (refusal) => {
      if (call.finished) return;
      if (refusal !== undefined) refuse(call, refusal);
      else replyWith(context, call, MoveLeaderResponse, { header: undefined });
    });
  return unaryMethod(context, MoveLeaderRequest, move, { needs: 'root' });
}

/**
 * Listing alarms is a linearizable read. Every other action goes through the log. `etcdctl endpoint health` makes only a read and
 * lists the alarms, so a member that hides a long stall must refuse the list to be reported as unhealthy.
 */
function alarmMethod(context: ApiContext): MethodHandler {
  const { member, machine } = context;
  const ask = (call: ServerCall, { alarm }: AlarmRequest): void => {
    if (member.stalls.isLogFarBehind) return refuse(call, Reason.DISK_STALLED);
    member.readBarrier((refusal) => {
      if (call.finished) return;
      if (refusal !== undefined) return refuse(call, refusal);
      const alarms = machine.alarms.list(alarm);
      replyWith(context, call, AlarmResponse, { header: headerOf(context), alarms });
    }, call);
  };
  const change = (call: ServerCall, request: AlarmRequest): void => {
    const body = AlarmRequest.toBytes(request);
    member.propose(RequestKind.ALARM, body, 0, body.length, call);
  };
  const response = (call: ServerCall, request: AlarmRequest): void => {
    const asks = request.action === AlarmAction.GET;
    withRights(context, call, asks ? 'user' : 'root', () => (asks ? ask : change)(call, request));
  };
  return unaryMethod(context, AlarmRequest, response);
}

/** Continues if the caller has the permissions that the request needs. */
function withRights(context: ApiContext, call: ServerCall, needs: Needed, next: () => void): void {
  identify(context, call, (caller) => {
    const refusal = context.machine.auth.enabled ? refusalOf(context, caller, needs) : undefined;
    if (refusal !== undefined) refuse(call, refusal);
    else next();
  });
}

function hashKvMethod(context: ApiContext): MethodHandler {
  const { member, machine } = context;
  const hashAll = (call: ServerCall, request: HashKVRequest): void => {
    const run = machine.store.hashKv(Math.max(request.revision, 0), true);
    const began = member.clock.now();
    const work = (): void => {
      if (call.finished) return;
      let isOver = false;
      const loading = attempt(() => {
        isOver = run.step(HASH_RECORDS_PER_TURN);
      });
      if (loading !== undefined)
        return waitForDisk(
          context,
          context.traffic.shares.of(call, undefined),
          { call, requestBytes: 0, run: work },
          loading,
        );
      if (!isOver) return member.clock.defer(work);
      if (run.status === 'future') return refuse(call, Reason.FUTURE_REVISION);
      if (run.status === 'compacted') return refuse(call, Reason.COMPACTED);
      member.counters.hashKvSeconds.observe((member.clock.now() - began) / 1000);
      const { hash, hashRevision, compactRevision } = run;
      const header = headerOf(context);
      replyWith(context, call, HashKVResponse, { header, hash, hashRevision, compactRevision });
    };
    work();
  };
  return unaryMethod(context, HashKVRequest, hashAll, { needs: 'root' });
}

/** The response has no header, as in etcd. */
function defragmentMethod(context: ApiContext, backend: MaintainedBackend): MethodHandler {
  const { clock, maintenance } = context.member;
  const { log } = context;
  const { path } = backend;
  const defragment = (call: ServerCall): void => {
    const began = clock.now();
    const before = backend.size();
    log.log('info', 'starting defragment');
    log.log('info', 'defragmenting', { path, ...databaseSizeFields(before) });
    maintenance.defragmenter.request().then(
      () => {
        if (context.member.isStopped) return refuse(call, Reason.STOPPED);
        log.log('info', 'finished defragmenting directory', {
          path,
          ...defragmentationFields(before, backend.size()),
          took: durationText(clock.now() - began),
        });
        log.log('info', 'finished defragment');
        if (!call.finished) replyWith(context, call, DefragmentResponse, { header: undefined });
      },
      (error: Error) => {
        log.log('warn', 'failed to defragment', { path, error: error.message });
        call.finish(Status.UNKNOWN, error.message);
      },
    );
  };
  // etcd's runbook defragments right after a compaction, whose records may not have been removed yet.
  const afterCompaction = (call: ServerCall): void =>
    maintenance.whenCompacted(context.machine.store.compactedRevision, (refusal) => {
      if (refusal === undefined) defragment(call);
      else if (!call.finished) refuse(call, refusal);
    });
  return unaryMethod(context, DefragmentRequest, afterCompaction, { needs: 'root' });
}

/** Hashes the backend as committed when the call arrived, in slices between other requests. */
function hashMethod(context: ApiContext, backend: MaintainedBackend): MethodHandler {
  const hashAll = (call: ServerCall): void => {
    const { clock, counters } = context.member;
    let view!: BackendSnapshot;
    const opening = attempt(() => {
      view = backend.snapshot();
    });
    if (opening !== undefined) {
      const waiting = { call, requestBytes: 0, run: () => hashAll(call) };
      return waitForDisk(context, context.traffic.shares.of(call, undefined), waiting, opening);
    }
    // A stop closes the backend without waiting for a load.
    call.onCancel = () => view.close();
    const run = new BackendHash(view);
    const began = clock.now();
    const work = (): void => {
      if (call.finished) return view.close();
      let isOver = false;
      const loading = attempt(() => {
        isOver = run.step(HASH_RECORDS_PER_TURN);
      });
      if (loading !== undefined && refusesLoads(context)) {
        view.close();
        return refuseForHungDisk(context, call);
      }
      // The queue of `waitForDisk` might drop the call without closing the view.
      if (loading !== undefined) return awaitLoad(context, loading, work);
      if (!isOver) return clock.defer(work);
      view.close();
      counters.hashSeconds.observe((clock.now() - began) / 1000);
      replyWith(context, call, HashResponse, { header: headerOf(context), hash: run.hash });
    };
    work();
  };
  return unaryMethod(context, HashRequest, hashAll, { needs: 'root' });
}

export function maintenanceService(
  context: ApiContext,
  backend: MaintainedBackend,
): [string, MethodHandler][] {
  return [
    ['/etcdserverpb.Maintenance/HashKV', hashKvMethod(context)],
    ['/etcdserverpb.Maintenance/Status', statusMethod(context, backend)],
    ['/etcdserverpb.Maintenance/Alarm', alarmMethod(context)],
    ['/etcdserverpb.Maintenance/Defragment', defragmentMethod(context, backend)],
    ['/etcdserverpb.Maintenance/Hash', hashMethod(context, backend)],
    ['/etcdserverpb.Maintenance/Downgrade', downgradeMethod(context, () => headerOf(context))],
    ['/etcdserverpb.Maintenance/MoveLeader', moveLeaderMethod(context)],
  ];
}
