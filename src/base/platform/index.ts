/**
 * The interfaces ("ports") through which a member reaches the outside world: the clock, the disk, byte streams, HTTP,
 * randomness, password hashing and the log. `src/host` implements them with Node.js, and the simulator implements them
 * deterministically, so the same member code runs in both.
 *
 * A few helpers that servers and tools share are here too, such as the parsing of times and the reasons for refusing
 * requests under overload. Start with `clock.ts`, `disk.ts` and `byte-stream.ts`, whose comments state what an
 * implementation must guarantee.
 */
export type { ByteStream, ByteStreamHandlers } from './byte-stream.js';
export { type Clock, setAlignedTimer, type Timer } from './clock.js';
export type { Disk, DiskErrorCode, DiskFile, DiskFileMode, DiskOperation } from './disk.js';
export { DISK_ERROR_CODES, DiskError } from './disk.js';
export type { HttpCall, HttpCaller, HttpCallHandlers, OutgoingRequest } from './http-caller.js';
export type { HttpClient, HttpClientResponse } from './http-client.js';
export type {
  BodyFlow,
  BodyReader,
  BodyWriter,
  BytesWriter,
  HttpRequest,
  HttpResponse,
  QueryLike,
  Respond,
} from './http-exchange.js';
export { SlowRequestLines } from './log-limit.js';
export type { LogLevel, LogSink, Progress } from './log-sink.js';
export {
  bytesText,
  databaseSizeFields,
  defragmentationFields,
  durationText,
  goDuration,
  mebibytesText,
} from './log-text.js';
export type { PasswordHasher } from './password-hasher.js';
export type { Processor } from './processor.js';
export { diskReserveFor, PAGES_PER_QUOTA_MAX, quotaFitting } from './quota-disk.js';
export type { Random } from './random.js';
export { REFUSAL_REASONS, type RefusalReason } from './refusal-reasons.js';
export { Refusals } from './refusals.js';
export type { Phase, PhaseMark, PhaseRecorder, Step } from './request-steps.js';
export type { TemporaryFile, TemporaryFiles } from './temporary-files.js';
export { parseTime, TimeTextError, timeText } from './time-text.js';
export type { SignedLogin, TokenSigner } from './token-signer.js';
