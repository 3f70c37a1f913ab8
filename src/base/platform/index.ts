/**
 * The interfaces ("ports") through which a member reaches the outside world: the clock, the disk, byte streams, HTTP,
 * randomness, password hashing and the log. `src/host` implements them with Node.js, and the simulator implements them
 * deterministically, so the same member code runs in both.
 *
 * A few helpers that servers and tools share are here too, such as the parsing of times and the reasons for refusing
 * requests under overload. Start with `clock.ts`, `disk.ts` and `byte-stream.ts`, whose comments state what an
 * implementation must guarantee.
 */
export type { ByteStream, ByteStreamHandlers } from './byte-stream.ts';
export { type ClientCertificate, certificateRole, listedSerials } from './client-certificate.ts';
export { type Clock, setAlignedTimer, type Timer } from './clock.ts';
export type { Disk, DiskErrorCode, DiskFile, DiskFileMode, DiskOperation } from './disk.ts';
export { DISK_ERROR_CODES, DiskError } from './disk.ts';
export { CONNECTION_CLOSED, type Failure, FailureError, type FailureKind, otherFailure } from './failure.ts';
export type { HttpCall, HttpCaller, HttpCallHandlers, OutgoingRequest } from './http-caller.ts';
export type { HttpClient, HttpClientResponse } from './http-client.ts';
export type {
  BodyFlow,
  BodyReader,
  BodyWriter,
  BytesWriter,
  HttpRequest,
  HttpResponse,
  QueryLike,
  Respond,
} from './http-exchange.ts';
export { SlowRequestLines } from './log-limit.ts';
export { Notable, Reworded } from './log-messages.ts';
export type { LogLevel, LogSink, Progress } from './log-sink.ts';
export {
  bytesText,
  databaseSizeFields,
  defragmentationFields,
  durationText,
  goDuration,
  mebibytesText,
} from './log-text.ts';
export type { PasswordHasher } from './password-hasher.ts';
export type { Processor } from './processor.ts';
export { diskReserveFor, PAGES_PER_QUOTA_MAX, quotaFitting } from './quota-disk.ts';
export type { Random } from './random.ts';
export { REFUSAL_REASONS, type RefusalReason } from './refusal-reasons.ts';
export { Refusals } from './refusals.ts';
export type { Phase, PhaseMark, PhaseRecorder, Step } from './request-steps.ts';
export type { TemporaryFile, TemporaryFiles } from './temporary-files.ts';
export { parseTime, TimeTextError, timeText } from './time-text.ts';
export type { SignedLogin, TokenSigner } from './token-signer.ts';
