/** The messages of quoinpb.Inspection that describe slow requests. */
import { bytes, int64, message, repeated, string } from './field.ts';
import { MessageType } from './message.ts';

export interface SlowRequest {
  /** When it ended. */
  readonly wallTimeMs: number;
  /** `/package.Service/Method`. */
  readonly method: string;
  readonly address: string;
  /** Empty without authentication. */
  readonly user: string;
  /** Its gRPC status. */
  readonly code: number;
  readonly microseconds: number;
  /** Longest first. */
  readonly steps: readonly RequestStep[];
  /** The beginning of the first key of a large range. */
  readonly key: Uint8Array;
  /** Empty unless it was traced. */
  readonly traceId: string;
}
export const SlowRequest: MessageType<SlowRequest> = new MessageType('quoinpb.SlowRequest', {
  wallTimeMs: int64(1, 'wall_time_ms'),
  method: string(2),
  address: string(3),
  user: string(4),
  code: int64(5),
  microseconds: int64(6),
  steps: repeated(message(7, () => RequestStep)),
  key: bytes(8),
  traceId: string(9, 'trace_id'),
});

export interface RequestStep {
  readonly step: string;
  readonly microseconds: number;
}
export const RequestStep: MessageType<RequestStep> = new MessageType('quoinpb.RequestStep', {
  step: string(1),
  microseconds: int64(2),
});
