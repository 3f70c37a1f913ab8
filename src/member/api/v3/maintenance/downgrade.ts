/** Maintenance.Downgrade validates, enables or cancels a downgrade by one minor version. */

import { type MethodHandler, type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import {
  DowngradeAction,
  DowngradeRequest,
  DowngradeResponse,
  DowngradeTarget,
  Reason,
  type Refusal,
  RequestKind,
  type ResponseHeader,
} from '../../../../rpc/wire/index.ts';
import { wouldUndoDowngrade } from '../../../server/index.ts';
import { type ApiContext, refuse } from '../context.ts';
import { replyWith, unaryMethod } from '../unary.ts';

const WOULD_BE_UNDONE: Refusal = {
  code: Status.FAILED_PRECONDITION,
  message:
    'etcdserver: the cluster version would rise again; first restart the members without --peer-version and --max-learners',
};

/** `X.Y` or `X.Y.Z`, as semantic versions are written. */
const VERSION = /^(0|[1-9]\d*)\.(0|[1-9]\d*)(\.(0|[1-9]\d*)(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?)?$/;

/** The minor version that a text names, or undefined if it is none. */
function minorOf(text: string): { readonly major: number; readonly minor: number } | undefined {
  const match = VERSION.exec(text);
  return match === null ? undefined : { major: Number(match[1]), minor: Number(match[2]) };
}

/** Why the cluster may not go to this version: only the minor version before its own will do. */
function invalid({ machine, member, options }: ApiContext, version: string): Refusal | undefined {
  const target = minorOf(version);
  if (target === undefined) return Reason.DOWNGRADE_BAD_FORMAT;
  const own = minorOf(machine.version.orOf(options.version));
  if (own === undefined || target.major !== own.major || target.minor !== own.minor - 1) {
    return Reason.DOWNGRADE_BAD_TARGET;
  }
  if (machine.downgrade.target.enabled) return Reason.DOWNGRADE_IN_PROGRESS;
  return wouldUndoDowngrade(member.options.peerVersion, target.minor) ? WOULD_BE_UNDONE : undefined;
}

export function downgradeMethod(context: ApiContext, header: () => ResponseHeader): MethodHandler {
  const { member } = context;
  const succeed = (call: ServerCall): void => {
    const own = minorOf(context.machine.version.orOf(context.options.version));
    const version = own === undefined ? '' : `${own.major}.${own.minor}`;
    replyWith(context, call, DowngradeResponse, { header: header(), version });
  };
  const replicate = (call: ServerCall, target: DowngradeTarget): void => {
    const body = DowngradeTarget.toBytes(target);
    member.propose(RequestKind.DOWNGRADE_TARGET, body, 0, body.length, {
      call,
      reply: () => succeed(call),
      finish: (code, message) => call.finish(code, message),
      get finished() {
        return call.finished;
      },
    });
  };
  const decide = (call: ServerCall, { action, version }: DowngradeRequest): void =>
    member.readBarrier((barrierRefusal) => {
      if (call.finished) return;
      const isCancel = action === DowngradeAction.CANCEL;
      const refusal = barrierRefusal ?? (isCancel ? undefined : invalid(context, version));
      if (refusal !== undefined) return refuse(call, refusal);
      if (action === DowngradeAction.VALIDATE) return succeed(call);
      if (!isCancel) {
        const { major, minor } = minorOf(version)!;
        return replicate(call, { enabled: true, version: `${major}.${minor}.0` });
      }
      if (context.machine.downgrade.target.enabled) replicate(call, { enabled: false, version: '' });
      else succeed(call);
    });
  const handle = (call: ServerCall, request: DowngradeRequest): void => {
    const known = Object.values(DowngradeAction) as number[];
    if (known.includes(request.action)) decide(call, request);
    else refuse(call, Reason.UNKNOWN_METHOD);
  };
  return unaryMethod(context, DowngradeRequest, handle, { needs: 'root' });
}
