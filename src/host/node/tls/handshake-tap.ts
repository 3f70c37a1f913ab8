/**
 * Records what a peer sends during a TLS handshake.
 *
 * Node.js passes a socket's input to OpenSSL without showing it to JavaScript. A JavaScript stream in between would show it, but
 * would slow the connection for its whole life. Only the HTTP parser can take over a socket's input and give it back, as it does
 * for an upgrade. It rejects every byte here, and serves only to deliver them.
 */
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers';
import type { TLSSocket } from 'node:tls';
import { ByteWriter } from '../../../base/stdx/index.ts';
import { HANDSHAKE_INPUT_BYTES_MAX } from './limits.ts';

/** The interfaces below are internal to Node.js, so they are used only in the releases on which they were tested. */
const NODE_MAJOR_MAX = 26;

interface HttpParser {
  [callback: number]: () => void;
  initialize(type: number, resource: object): void;
  execute(bytes: Uint8Array): void;
  consume(handle: Handle): void;
  unconsume(): void;
  getCurrentBuffer(): Buffer;
  close(): void;
}

interface HttpParserClass {
  new (): HttpParser;
  readonly REQUEST: number;
  readonly kOnExecute: number;
}

interface Handle {
  readonly isStreamBase?: boolean;
  /** Passes input to OpenSSL. */
  receive?(bytes: Buffer): void;
}

const handleOf = (socket: Socket): Handle | null | undefined => (socket as { _handle?: Handle })._handle;

export const CAN_TAP =
  Number.parseInt(process.versions.node, 10) <= NODE_MAJOR_MAX &&
  !('bun' in process.versions || 'deno' in process.versions);

export interface HandshakeInput {
  readonly bytes: Uint8Array;
  /** The secret of the peer's handshake messages. TLS 1.2 has none. */
  readonly secret: Buffer | undefined;
}

/** Ends the recording and returns it, or undefined if this runtime cannot make one. */
export type HandshakeTap = () => HandshakeInput | undefined;

/** Must be called right after `secured` has wrapped `raw`. The recording also ends when the socket closes. */
export function tapHandshake(raw: Socket, secured: TLSSocket, peer: 'CLIENT' | 'SERVER'): HandshakeTap {
  const handle = handleOf(raw);
  if (!CAN_TAP || handle?.isStreamBase !== true || handleOf(secured)?.receive === undefined)
    return () => undefined;
  let input: ByteWriter | undefined = new ByteWriter();
  let secret: Buffer | undefined;
  // Node.js itself passes on what was read earlier.
  if (raw.readableLength > 0) {
    const early: Buffer = raw.read();
    raw.unshift(early);
    input.raw(early);
  }
  const giveBack = takeInput(handle, (chunk) => {
    input?.raw(chunk);
    handleOf(secured)?.receive?.(chunk);
    if (input !== undefined && input.len > HANDSHAKE_INPUT_BYTES_MAX)
      secured.destroy(new Error('tls: the handshake is too long'));
  });
  const onKey = (line: Buffer): void => {
    const [label, , hex] = line.toString('latin1').trim().split(' ');
    if (label === `${peer}_HANDSHAKE_TRAFFIC_SECRET`) secret = Buffer.from(hex!, 'hex');
  };
  const end: HandshakeTap = () => {
    if (input === undefined) return undefined;
    const recorded = { bytes: input.view(), secret };
    // The caller may keep this function for as long as the connection lasts.
    input = secret = undefined;
    secured.off('keylog', onKey).off('close', end);
    giveBack();
    return recorded;
  };
  secured.on('keylog', onKey).on('close', end);
  return end;
}

/** Diverts a socket's input to `onInput`, until the returned function is called. */
function takeInput(handle: Handle, onInput: (chunk: Buffer) => void): () => void {
  const { HTTPParser } = process.getBuiltinModule('_http_common') as { HTTPParser: HttpParserClass };
  const parser = new HTTPParser();
  parser.initialize(HTTPParser.REQUEST, {});
  // After an error the parser interprets nothing more.
  parser.execute(new Uint8Array(1));
  parser[HTTPParser.kOnExecute] = () => onInput(parser.getCurrentBuffer());
  parser.consume(handle);
  return () => {
    parser.unconsume();
    // The parser may be on the stack now.
    setImmediate(() => parser.close());
  };
}
