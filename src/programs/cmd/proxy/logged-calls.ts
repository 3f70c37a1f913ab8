/** `--experimental-enable-grpc-logging`: logs each message of each call, in etcd's format. */

import type { LogSink } from '../../../base/platform/index.ts';
import { joinPieces, MalformedError, type Piece } from '../../../base/stdx/index.ts';
import { writeJson } from '../../../member/api/gateway/json-writer.ts';
import type { MethodHandler, ServiceTable, StreamCall } from '../../../rpc/transport/index.ts';
import { type MessageType, RPC_METHODS, type RpcMethod } from '../../../rpc/wire/index.ts';

type OnMessage = StreamCall['onMessage'];

/** Passwords and tokens are secret. */
const SECRET_SERVICE = '/etcdserverpb.Auth/';

function contentOf(type: MessageType<unknown>, message: Uint8Array, start: number, end: number): string {
  try {
    return writeJson(type, type.decode(message, start, end));
  } catch (error) {
    if (error instanceof MalformedError) return error.message;
    throw error;
  }
}

/** A call that is passed on as it is, and logged. */
class LoggedCall implements StreamCall {
  readonly #call: StreamCall;
  readonly #onRequest: NonNullable<OnMessage>;
  readonly #onResponse: NonNullable<OnMessage>;

  constructor(call: StreamCall, onRequest: NonNullable<OnMessage>, onResponse: NonNullable<OnMessage>) {
    this.#call = call;
    this.#onRequest = onRequest;
    this.#onResponse = onResponse;
  }

  get path(): string {
    return this.#call.path;
  }

  get timeoutMs(): number {
    return this.#call.timeoutMs;
  }

  get remoteAddress(): string {
    return this.#call.remoteAddress;
  }

  get finished(): boolean {
    return this.#call.finished;
  }

  get hasRoom(): boolean {
    return this.#call.hasRoom;
  }

  get bufferedBytes(): number {
    return this.#call.bufferedBytes;
  }

  set onCancel(callback: StreamCall['onCancel']) {
    this.#call.onCancel = callback;
  }

  set onHalfClose(callback: StreamCall['onHalfClose']) {
    this.#call.onHalfClose = callback;
  }

  set onDrain(callback: StreamCall['onDrain']) {
    this.#call.onDrain = callback;
  }

  set onMessage(callback: OnMessage) {
    this.#call.onMessage = (...message) => {
      this.#onRequest(...message);
      callback?.(...message);
    };
  }

  metadata(name: string): string | undefined {
    return this.#call.metadata(name);
  }

  reply(...message: Parameters<NonNullable<OnMessage>>): void {
    this.#onResponse(...message);
    this.#call.reply(...message);
  }

  replyPieces(pieces: readonly Piece[]): void {
    const message = joinPieces(pieces);
    this.#onResponse(message, 0, message.length);
    this.#call.replyPieces(pieces);
  }

  whenRoom(next: () => void): void {
    this.#call.whenRoom(next);
  }

  send(...message: Parameters<NonNullable<OnMessage>>): boolean {
    this.#onResponse(...message);
    return this.#call.send(...message);
  }

  sendPieces(pieces: readonly Piece[]): boolean {
    const message = joinPieces(pieces);
    this.#onResponse(message, 0, message.length);
    return this.#call.sendPieces(pieces);
  }

  finish(code: number, message: string): void {
    this.#call.finish(code, message);
  }

  finishSilently(): void {
    this.#call.finishSilently?.();
  }

  noteKept(bytes: number): void {
    this.#call.noteKept?.(bytes);
  }

  pause(): void {
    this.#call.pause();
  }

  resume(): void {
    this.#call.resume();
  }
}

function logged({ path, request, response }: RpcMethod, handler: MethodHandler, log: LogSink): MethodHandler {
  const [, service = '', method = ''] = path.split('/');
  const isSecret = path.startsWith(SECRET_SERVICE);
  const note =
    (call: StreamCall, kind: 'request' | 'response', type: MessageType<unknown>): NonNullable<OnMessage> =>
    (...message) => {
      const verb = kind === 'request' ? 'received payload' : 'returned response payload';
      log.log('info', `${verb} logged as grpc.${kind}.content field`, {
        [`grpc.${kind}.content`]: isSecret ? '***' : contentOf(type, ...message),
        'grpc.service': service,
        'grpc.method': method,
        'peer.address': call.remoteAddress,
      });
    };
  const wrap = (call: StreamCall): LoggedCall =>
    new LoggedCall(call, note(call, 'request', request), note(call, 'response', response));
  if (handler.kind === 'stream') return { kind: 'stream', handle: (call) => handler.handle(wrap(call)) };
  return {
    kind: 'unary',
    handle: (call, ...message) => {
      const stream = call as StreamCall;
      note(stream, 'request', request)(...message);
      handler.handle(wrap(stream), ...message);
    },
  };
}

export function loggedServices(services: ServiceTable, log: LogSink): ServiceTable {
  const methods = new Map(RPC_METHODS.map((method) => [method.path, method]));
  return new Map(
    [...services].map(([path, handler]) => {
      const method = methods.get(path);
      return [path, method === undefined ? handler : logged(method, handler, log)];
    }),
  );
}
