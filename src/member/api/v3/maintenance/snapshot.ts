/** Maintenance.Snapshot: this member's state as a file that etcdctl saves and etcdutl or quoinutl restores. */

import { bytesText, durationText } from '../../../../base/platform/index.js';
import { DamageError, Status } from '../../../../base/stdx/index.js';
import type { MethodHandler, StreamCall } from '../../../../rpc/transport/index.js';
import { SnapshotRequest } from '../../../../rpc/wire/index.js';
import type { Backend } from '../../../../store/mvcc/index.js';
import { readStatePoint } from '../../../../store/state-machine/index.js';
import { identify, refusalOf } from '../auth/credentials.js';
import { type ApiContext, admit, refuse, refuseMalformedMessage } from '../context.js';
import { RESPONSE_BYTES_PER_SNAPSHOT, SNAPSHOT_STREAMS_MAX, SNAPSHOT_VIEW_POLL_MS } from '../limits.js';
import { type Digest, SnapshotStream } from './snapshot-stream.js';
import { SnapshotTurns } from './snapshot-turns.js';

export interface SnapshotServiceParts {
  readonly backend: Backend;
  readonly newSha256: (fileBytes: number) => Digest;
}

const CATCHING_UP = {
  code: Status.UNAVAILABLE,
  message:
    'etcdserver: this member is still catching up after a snapshot; use another member, or stop this one and run quoinutl export',
};

const sizeFields = (bytes: number): Readonly<Record<string, unknown>> => ({
  'total-bytes': bytes,
  size: bytesText(bytes),
});

export function snapshotService(context: ApiContext, parts: SnapshotServiceParts): [string, MethodHandler][] {
  const { clock, counters } = context.member;
  const turns = new SnapshotTurns(clock, () => snapshotStreamsFor(context.traffic.responses.bytesMax));
  /** All writes acknowledged before the call are in the file: waits until the backend has committed that much. */
  const begin = (call: StreamCall, index: number, askedAt = clock.now()): void => {
    if (call.finished) return turns.end();
    if (context.machine.ahead !== undefined) {
      refuse(call, CATCHING_UP);
      return turns.end();
    }
    const committed = readStatePoint(parts.backend)?.index ?? 0;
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
      clock.setTimer(SNAPSHOT_VIEW_POLL_MS, () => begin(call, index, askedAt));
      return;
    }
    const began = clock.now();
    new SnapshotStream(call, context.machine.store.snapshot(), clock, parts.newSha256, {
      onMeasured: (bytes) =>
        context.log.log('info', 'sending database snapshot to client', sizeFields(bytes)),
      onEnd: (sentBytes, isWhole) => {
        const tookMs = clock.now() - began;
        counters.snapshotSeconds.observe(tookMs / 1000);
        const fields = { ...sizeFields(sentBytes), took: durationText(tookMs) };
        if (isWhole) context.log.log('info', 'successfully sent database snapshot to client', fields);
        else context.log.log('warn', 'failed to send database snapshot to client', fields);
        turns.end();
      },
    });
  };
  const handle = (call: StreamCall): void => {
    call.onMessage = (buf, start, end) => {
      call.onMessage = undefined;
      try {
        SnapshotRequest.decode(buf, start, end);
      } catch (error) {
        return refuseMalformedMessage(call, error);
      }
      if (!admit(context, call, true)) return;
      identify(context, call, (caller) => {
        const refusal = refusalOf(context, caller, 'root');
        if (refusal !== undefined) return refuse(call, refusal);
        turns.wait(call, () => {
          context.member.maintenance.commitBackend();
          begin(call, context.machine.appliedIndex);
        });
      });
    };
  };
  return [['/etcdserverpb.Maintenance/Snapshot', { kind: 'stream', handle }]];
}

/** How many snapshots may be downloaded at once, if responses have this much memory. */
export function snapshotStreamsFor(responseBytes: number): number {
  return Math.min(SNAPSHOT_STREAMS_MAX, Math.max(1, responseBytes / RESPONSE_BYTES_PER_SNAPSHOT));
}
