/** Maintenance.Snapshot: this member's state as a file that etcdctl saves and etcdutl or quoinutl restores. */

import { bytesText, durationText } from '../../../../base/platform/index.ts';
import { attempt, DamageError, Status } from '../../../../base/stdx/index.ts';
import type { MethodHandler, StreamCall } from '../../../../rpc/transport/index.ts';
import { CONSISTENCY_METADATA, Reason, SnapshotRequest } from '../../../../rpc/wire/index.ts';
import type { Backend, BackendSnapshot } from '../../../../store/mvcc/index.ts';
import { readStatePoint } from '../../../../store/state-machine/index.ts';
import { afterLoad } from '../../../server/index.ts';
import { identify, refusalOf } from '../auth/credentials.ts';
import { type ApiContext, refuse, refuseMalformedMessage } from '../context.ts';
import {
  RESPONSE_BYTES_PER_SNAPSHOT,
  SNAPSHOT_ASK_AGAIN_MS,
  SNAPSHOT_STREAMS_MAX,
  SNAPSHOT_VIEW_POLL_MS,
} from '../limits.ts';
import { type Digest, SnapshotStream } from './snapshot-stream.ts';
import { countWritesLeftOut } from './snapshot-tail.ts';
import { SnapshotTurns } from './snapshot-turns.ts';

export interface SnapshotServiceParts {
  readonly backend: Backend;
  readonly newSha256: (fileBytes: number) => Digest;
}

/** Clients retry UNAVAILABLE, and set no time limit for a snapshot, so a backup job would hang instead of failing. */
const UNCONFIRMED = {
  code: Status.FAILED_PRECONDITION,
  message:
    'etcdserver: this member cannot confirm that it has all acknowledged writes; use another member. If the cluster has lost its majority, save what this member has with "quoinctl snapshot save --consistency=s", or, with passwords, stop it and run "quoinutl export"',
};

const CATCHING_UP = {
  code: Status.FAILED_PRECONDITION,
  message:
    'etcdserver: this member is still catching up after a snapshot; use another member, or stop this one and run quoinutl export',
};

const isSerializable = (call: StreamCall): boolean => call.metadata(CONSISTENCY_METADATA) === 'serializable';

const sizeFields = (bytes: number): Readonly<Record<string, unknown>> => ({
  'total-bytes': bytes,
  size: bytesText(bytes),
});

/** Continues once this member has applied every write that was acknowledged before now. Fails the call at the request timeout. */
function whenCurrent({ member }: ApiContext, call: StreamCall, next: () => void): void {
  const deadline = member.clock.setTimer(member.requestTimeoutMs, () => {
    if (!call.finished) refuse(call, UNCONFIRMED);
  });
  const ask = (): void =>
    member.readBarrier((refusal) => {
      // A member with a stalled disk turns reads away early, and may recover in time.
      if (refusal === Reason.TIMEOUT && !call.finished)
        return void member.clock.setTimer(SNAPSHOT_ASK_AGAIN_MS, ask);
      deadline.cancel();
      if (call.finished) return;
      if (refusal === undefined) next();
      else refuse(call, refusal);
    });
  ask();
}

function stream(
  { member, log }: ApiContext,
  { newSha256 }: SnapshotServiceParts,
  call: StreamCall,
  view: BackendSnapshot,
  onEnd: () => void,
): void {
  const { clock, counters } = member;
  const began = clock.now();
  const fileIndex = readStatePoint(view)?.index ?? 0;
  new SnapshotStream(call, view, clock, newSha256, {
    onMeasured: (bytes) => log.log('info', 'sending database snapshot to client', sizeFields(bytes)),
    countWritesLeftOut: isSerializable(call)
      ? (report) => countWritesLeftOut(member, fileIndex, report)
      : undefined,
    onEnd: (sentBytes, isWhole) => {
      const tookMs = clock.now() - began;
      counters.snapshotSeconds.observe(tookMs / 1000);
      const fields = { ...sizeFields(sentBytes), took: durationText(tookMs) };
      if (isWhole) log.log('info', 'successfully sent database snapshot to client', fields);
      else log.log('warn', 'failed to send database snapshot to client', fields);
      onEnd();
    },
  });
}

export function snapshotService(context: ApiContext, parts: SnapshotServiceParts): [string, MethodHandler][] {
  const { clock } = context.member;
  const turns = new SnapshotTurns(clock, () => snapshotStreamsFor(context.traffic.responses.bytesMax));
  /** Waits until the backend has committed the entry `index`. */
  const begin = (call: StreamCall, index: number, askedAt = clock.now()): void => {
    if (call.finished) return turns.end();
    if (context.machine.ahead !== undefined) {
      refuse(call, CATCHING_UP);
      return turns.end();
    }
    const again = (): void => begin(call, index, askedAt);
    let committed = 0;
    const reading = attempt(() => {
      committed = readStatePoint(parts.backend)?.index ?? 0;
    });
    if (reading !== undefined) return afterLoad(clock, reading, again);
    const isOverdue = clock.now() - askedAt > context.member.requestTimeoutMs;
    if (committed < index && isOverdue && context.member.snapshots.durableIndex >= index) {
      // The disk has lost a write. In a quiet cluster no later commit would end the wait.
      const error = new DamageError(
        'database',
        `the database has lost the record that it holds index ${index}`,
      );
      refuse(call, { code: Status.UNAVAILABLE, message: `etcdserver: ${error.message}` });
      turns.end();
      return context.member.fail(error);
    }
    if (committed < index) {
      clock.setTimer(SNAPSHOT_VIEW_POLL_MS, again);
      return;
    }
    const opening = attempt(() =>
      context.machine.store.withSnapshot((view) => stream(context, parts, call, view, () => turns.end())),
    );
    if (opening !== undefined) afterLoad(clock, opening, again);
  };
  const send = (call: StreamCall): void =>
    turns.wait(call, () => {
      context.member.maintenance.commitBackend();
      begin(call, context.machine.appliedIndex);
    });
  const handle = (call: StreamCall): void => {
    call.onMessage = (buf, start, end) => {
      call.onMessage = undefined;
      try {
        SnapshotRequest.decode(buf, start, end);
      } catch (error) {
        return refuseMalformedMessage(call, error);
      }
      // `hasleader` is not heeded: its error would be retried without end, and an election would cause it.
      if (context.member.hasFailed) return refuse(call, Reason.STOPPED);
      identify(context, call, (caller) => {
        const refusal = refusalOf(context, caller, 'root');
        if (refusal !== undefined) return refuse(call, refusal);
        if (isSerializable(call)) send(call);
        else whenCurrent(context, call, () => send(call));
      });
    };
  };
  return [['/etcdserverpb.Maintenance/Snapshot', { kind: 'stream', handle }]];
}

/** How many snapshots may be downloaded at once, if responses have this much memory. */
export function snapshotStreamsFor(responseBytes: number): number {
  return Math.min(SNAPSHOT_STREAMS_MAX, Math.max(1, responseBytes / RESPONSE_BYTES_PER_SNAPSHOT));
}
