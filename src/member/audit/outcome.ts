/** What an error says about a call. A change counts as failed only if the error proves that it was not made and never will be. */
import { Status } from '../../rpc/transport/index.ts';
import { Reason } from '../../rpc/wire/index.ts';

export type Outcome = 'ok' | 'denied' | 'failed' | 'unknown';

const DENIALS = [
  Reason.PERMISSION_DENIED,
  Reason.INVALID_AUTH_TOKEN,
  Reason.USER_EMPTY,
  Reason.AUTH_FAILED,
  Reason.NO_PASSWORD_USER,
].map(({ message }) => message);

/** The request was checked, before or in the log, and rejected. */
const REJECTIONS: readonly number[] = [
  Status.INVALID_ARGUMENT,
  Status.NOT_FOUND,
  Status.FAILED_PRECONDITION,
  Status.OUT_OF_RANGE,
];
const NOT_ADMITTED: readonly string[] = [Reason.NO_SPACE.message, Reason.TOO_MANY_REQUESTS.message];

const MALFORMED = /^grpc: (error unmarshalling|failed to unmarshal)/;

/** A watch's reason may have the status in front of the message. */
export function isDenial(message: string): boolean {
  return DENIALS.some((each) => message.endsWith(each));
}

export function isRejection(code: number, message: string): boolean {
  return REJECTIONS.includes(code) || NOT_ADMITTED.includes(message) || MALFORMED.test(message);
}
