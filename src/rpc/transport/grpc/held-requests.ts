/**
 * Accounts for the request bytes that one connection holds, and holds its large messages back until they fit into the
 * request memory budget (`Intake`). Clients interleave their streams, so the connection's window cannot do that: it
 * would fill with the halves of messages. Instead the window of all streams is narrowed, and opened for those whose
 * message is granted.
 */
import { copyOf } from '../../../base/stdx/index.ts';
import type { Claim } from '../claims.ts';
import type { Http2Connection } from '../http2/connection.ts';
import { NARROW_STREAM_WINDOW_BYTES } from '../http2/limits.ts';
import { type Intake, UNGRANTED_MESSAGE_BYTES_MAX } from '../intake.ts';
import { countRefused } from './call-accounting.ts';
import type { ConnectionSource } from './connection-source.ts';
import { GRANTED_AHEAD_BYTES } from './limits.ts';
import { type EncodingError, inflateMessage, isTooLarge } from './message-encoding.ts';
import type { RequestHead } from './request-head.ts';
import type { GrpcServerCall } from './server-call.ts';
import { assemblyBytesMaxOf, type ServerOptions } from './server-options.ts';

/** The credit that a call gets without a grant, however small the window of its connection's streams is. */
const INVITED_BYTES_MAX = 2 * UNGRANTED_MESSAGE_BYTES_MAX;

/** Marks the ping that asks a stalled sender for a sign of life. */
const STALL_PING = 0x7374616c;

function heldBytesOf({ assembler, compressed }: GrpcServerCall): number {
  return assembler!.heldBytes + (compressed?.bytes.length ?? 0);
}

export class HeldRequests {
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #source: ConnectionSource;
  readonly #intake: Intake | undefined;
  readonly #bytesMax: number;
  readonly #options: ServerOptions;
  #bytes = 0;

  constructor(
    connection: Http2Connection<GrpcServerCall, RequestHead>,
    source: ConnectionSource,
    options: ServerOptions,
  ) {
    this.#source = source;
    this.#connection = connection;
    this.#options = options;
    this.#intake = options.intake;
    this.#bytesMax = assemblyBytesMaxOf(options);
  }

  /** True if the connection holds too much without a grant. */
  get isExcessive(): boolean {
    return this.#bytes > this.#bytesMax;
  }

  /** Accounts for the input that the call's assembler has left, and gives the caller credit unless it has to wait. */
  noteInput(call: GrpcServerCall, arrivedBytes: number): void {
    const assembler = call.assembler!;
    const intake = this.#intake;
    assembler.trim();
    const heldBytes = heldBytesOf(call);
    if (call.isQueued) {
      if (intake !== undefined && heldBytes > NARROW_STREAM_WINDOW_BYTES) this.#narrow(intake);
      return this.#source.queue!.noteInput(call, heldBytes);
    }
    if (intake !== undefined && (heldBytes > 0 || call.claim !== undefined)) {
      const claim = (call.claim ??= this.#open(intake, call));
      if (
        !call.isHeld &&
        assembler.missingBytes > 0 &&
        assembler.announcedBytes > UNGRANTED_MESSAGE_BYTES_MAX
      )
        intake.ask(
          claim,
          assembler.flag === 0 ? assembler.announcedBytes : this.#options.maxRecvMessageBytes,
        );
      if (claim.state !== 'none' && intake.waitingCount > 0) this.#narrow(intake);
      intake.hold(claim, heldBytes, arrivedBytes);
      if (call.finished) return;
    }
    this.#set(call, call.claim?.state === 'granted' ? 0 : heldBytes);
    this.#credit(call);
  }

  /** A message is complete. That of a unary call stays in memory until it is answered. */
  noteMessage(call: GrpcServerCall, keptBytes: number): void {
    const { claim } = call;
    if (claim === undefined || claim.state === 'none' || claim.state === 'handled') return;
    call.isMetered = keptBytes > 0;
    this.#intake!.complete(claim, keptBytes);
  }

  /**
   * Inflates a message, or returns undefined and calls `retry` later. Only inflating shows the size, so a message that is not
   * small needs a grant for the largest one.
   */
  inflate(
    call: GrpcServerCall,
    bytes: Uint8Array,
    retry: () => void,
  ): Uint8Array | EncodingError | undefined {
    const { gunzip, maxRecvMessageBytes, intake } = this.#options;
    if (intake === undefined) return inflateMessage(bytes, this.#options);
    const { inflations } = intake;
    while (inflations.hasRoom && call.claim?.state !== 'waiting') {
      const isGranted = call.claim?.state === 'granted';
      const bytesMax = Math.min(
        maxRecvMessageBytes,
        isGranted ? maxRecvMessageBytes : UNGRANTED_MESSAGE_BYTES_MAX,
      );
      const inflated = inflateMessage(bytes, { gunzip, maxRecvMessageBytes: bytesMax });
      inflations.spend(bytes.length + (inflated instanceof Uint8Array ? inflated.length : bytesMax));
      if (bytesMax === maxRecvMessageBytes || !isTooLarge(inflated)) {
        this.#forgetCompressed(call);
        return inflated;
      }
      intake.ask((call.claim ??= this.#open(intake, call)), maxRecvMessageBytes);
    }
    call.compressed ??= { bytes: copyOf(bytes, 0, bytes.length), retry };
    if (call.claim?.state !== 'waiting') inflations.wait(call.compressed.retry);
    return undefined;
  }

  /** The reader of a plain HTTP body asks `Intake` for memory itself, and pauses the call while it waits. */
  noteBody(call: GrpcServerCall): void {
    if (!call.paused) this.#credit(call);
    else if (this.#intake !== undefined && this.#intake.waitingCount > 0) this.#narrow(this.#intake);
  }

  notePong(payload: number): void {
    if (payload === STALL_PING) this.#intake?.noteAnswer(this);
  }

  release(call: GrpcServerCall): void {
    call.assembler = undefined;
    this.#forgetCompressed(call);
    if (call.heldBytes > 0) this.#set(call, 0);
    if (call.claim !== undefined) this.#intake!.release(call.claim);
  }

  #forgetCompressed(call: GrpcServerCall): void {
    if (call.compressed !== undefined) this.#intake!.inflations.cancel(call.compressed.retry);
    call.compressed = undefined;
  }

  #set(call: GrpcServerCall, bytes: number): void {
    this.#bytes += bytes - call.heldBytes;
    call.heldBytes = bytes;
  }

  #open(intake: Intake, call: GrpcServerCall): Claim {
    return intake.open(this, {
      address: call.remoteAddress,
      onGranted: () => {
        this.#set(call, 0);
        if (call.compressed === undefined) this.#credit(call);
        else intake.inflations.wait(call.compressed.retry);
      },
      onLapsed: () => {
        call.assembler!.shrink();
        return heldBytesOf(call);
      },
      onRefused: (code, message) => {
        countRefused(call, code);
        call.owner.abort(call, code, message);
      },
      probe: () => this.#connection.sendPing(STALL_PING),
    });
  }

  #credit(call: GrpcServerCall): void {
    const { windows, closed } = this.#connection;
    const { assembler, claim } = call;
    if (closed || claim?.state === 'waiting') return;
    if (claim?.state === 'granted' && !call.isHeld) {
      const { missingBytes } = assembler!;
      assembler!.expectRest();
      // A sender that stalls and loses its grant keeps its credit, so it gets little at a time while memory is short.
      return windows.invite(call, missingBytes, windows.isNarrow ? GRANTED_AHEAD_BYTES : 2 * missingBytes);
    }
    // Many watch requests or renewals would take a round trip for each small window. An idle stream needs no such credit.
    const isBusyStream = call.head.handler?.kind === 'stream' && 2 * call.recvConsumed >= windows.streamBytes;
    windows.consume(call, 0);
    if (!windows.isReduced || call.isHeld) return;
    if (call.head.isHttp) {
      const aheadBytes = call.hasLargeBody ? GRANTED_AHEAD_BYTES : UNGRANTED_MESSAGE_BYTES_MAX;
      windows.invite(call, aheadBytes, aheadBytes);
    } else if (isBusyStream) {
      windows.invite(call, INVITED_BYTES_MAX, INVITED_BYTES_MAX);
    } else if (assembler !== undefined && assembler.missingBytes > 0) {
      windows.invite(call, assembler.missingBytes, INVITED_BYTES_MAX);
    }
  }

  #narrow(intake: Intake): void {
    const connection = this.#connection;
    if (connection.windows.isNarrow) return;
    connection.windows.narrow(() => {
      for (const call of connection.streams()) this.#credit(call);
    });
    const widen = (): void => {
      if (connection.closed) return;
      if (this.#source.queue?.count) intake.whenCalm(widen);
      else connection.windows.widen();
    };
    intake.whenCalm(widen);
  }
}
