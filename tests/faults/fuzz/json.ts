/**
 * Sends a random body to the JSON gateway, at once and in pieces. Both must give the same message or the same error, and a text
 * that `JSON.parse` accepts must not be a syntax error.
 */
import assert from 'node:assert/strict';
import type { BodyReader, HttpRequest } from '../../../src/base/platform/index.ts';
import type { Prng } from '../../../src/base/stdx/index.ts';
import { gatewayEndpoints } from '../../../src/member/api/index.ts';
import { CallCounters, type MethodHandler, type ServerCall } from '../../../src/rpc/transport/index.ts';
import type { RpcMethod } from '../../../src/rpc/wire/index.ts';
import { ManualClock } from '../../support/fixtures/manual-clock.ts';
import type { Cost } from './cost.ts';
import { piecesOf } from './inputs.ts';
import { anyJsonRequest } from './json-texts.ts';

export const MESSAGE_BYTES_MAX = 2 * 2 ** 20;
const PARSED_BYTES_MAX = 100_000;
const ERROR_CHARACTERS_MAX = 2000;
const TOO_LARGE = /larger than max|too many operations/;

/** Returns the first message that the service gets, or else the error. */
export function post(
  method: RpcMethod,
  pieces: readonly Uint8Array[],
  cost: Cost,
  maxRecvMessageBytes = MESSAGE_BYTES_MAX,
): Buffer | string {
  const clock = new ManualClock();
  let outcome: Buffer | string | undefined;
  const handle = (call: ServerCall, message: Uint8Array): void => {
    outcome ??= Buffer.from(message.buffer, message.byteOffset, message.length);
    call.finish(0, '');
  };
  const handler: MethodHandler = { kind: 'unary', handle };
  const serve = gatewayEndpoints({
    ...{
      clock,
      maxRecvMessageBytes,
      services: new Map([[method.path, handler]]),
      counters: new CallCounters(),
    },
    txnItemsMax: () => 8192,
    isAuthEnabled: () => false,
    onHandlerError: (error) => assert.fail(error as Error),
  })[0]![1];
  let reader: BodyReader | undefined;
  const request: HttpRequest = {
    ...{ method: 'POST', path: method.gatewayPaths[0]!, query: new URLSearchParams(), headers: [] },
    ...{
      remoteAddress: '',
      isSecure: false,
      certificateName: '',
      onGone: undefined,
      header: () => undefined,
    },
    readBody(given) {
      reader = given;
      return { pause() {}, resume() {} };
    },
  };
  const note = (text: unknown): boolean => Boolean((outcome ??= String(text)));
  serve(request, ({ body }) =>
    typeof body === 'function'
      ? body({ onDrain: undefined, bufferedBytes: 0, write: note, end: () => note('') })
      : note(body),
  );
  for (const piece of [...pieces, undefined]) {
    cost.step(() => (piece === undefined ? reader!.onEnd() : reader!.onChunk(piece)));
    while (cost.step(() => clock.runDeferred()));
  }
  // A stream takes malformed input for the end of the requests.
  if (method.kind === 'bidiStream') return outcome ?? '';
  assert(outcome !== undefined, 'a request is delivered or refused');
  return outcome;
}

function isJson(text: Buffer): boolean {
  try {
    JSON.parse(text.toString());
    return true;
  } catch {
    return false;
  }
}

export function fuzzJson(prng: Prng, cost: Cost): void {
  const { method, text } = anyJsonRequest(prng);
  cost.inputBytes = 2 * text.length;
  const whole = post(method, [new Uint8Array(text.buffer, text.byteOffset, text.length)], cost);
  cost.repeat();
  // A message that fits exactly must not be refused early.
  const isTight = typeof whole !== 'string' && 6 * whole.length >= text.length;
  const cut = post(method, piecesOf(prng, text), cost, isTight ? whole.length : MESSAGE_BYTES_MAX);
  if (typeof whole === 'string' && typeof cut === 'string') {
    assert(whole.length < ERROR_CHARACTERS_MAX, 'an error is short');
    // Which of several faults is seen first depends on the pieces.
    if (!TOO_LARGE.test(whole + cut)) assert.equal(cut, whole);
    if (
      text.length < PARSED_BYTES_MAX &&
      /"(invalid character|unexpected EOF)/.test(whole) &&
      !/max depth/.test(whole)
    )
      assert(!isJson(text), whole);
    return;
  }
  assert(
    typeof whole !== 'string' && typeof cut !== 'string' && whole.equals(cut),
    'the pieces do not matter',
  );
  try {
    method.request.decode(whole);
  } catch (error) {
    assert.match((error as Error).message, /recursion depth/);
  }
}
