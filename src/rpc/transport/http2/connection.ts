/**
 * One end of an HTTP/2 connection (RFC 9113), server or client, over a byte stream: reads frames, keeps
 * streams, windows and HPACK tables, answers SETTINGS and PING, and ends with the right GOAWAY. What the
 * streams mean is the host's business.
 *
 * Nothing waits in here: a chunk is parsed to its end in one call, whole header blocks and DATA payloads are
 * handed to the host as they come, and what the host sends is collected in one buffer and written once per
 * event-loop iteration.
 *
 * A method `#on...` handles one type of frame and returns false when it has ended the connection.
 */
import type { ByteStream, Clock } from '../../../base/platform/index.ts';
import { decodeLatin1, equalBytes, readUint32BE } from '../../../base/stdx/index.ts';
import { BlockCache } from './block-cache.ts';
import type { ConnectionHost } from './connection-host.ts';
import { writeGoAway, writePing, writePingAck, writeRaw, writeSettingsAck } from './control-frames.ts';
import { FloodGuard } from './flood-guard.ts';
import type { FlushQueue } from './flush-queue.ts';
import { ErrorCode, Flag, FrameType, PREFACE, readUint31 } from './frame.ts';
import { FrameReader, type FrameSink } from './frame-reader.ts';
import { checkFrameHeader } from './frame-rules.ts';
import { HeaderBlock, headersPrefixBytes } from './header-block.ts';
import { HpackDecoder } from './hpack-decoder.ts';
import { HpackEncoder } from './hpack-encoder.ts';
import * as limits from './limits.ts';
import { OutBuffer } from './out-buffer.ts';
import type { PingPolicy } from './ping-policy.ts';
import { ReceiveWindows, type WindowSizer } from './receive-windows.ts';
import { RecentIds } from './recent-ids.ts';
import { Sender } from './sender.ts';
import { defaultSettings, openingFrames, type PeerSettings, readSettings, type Side } from './settings.ts';
import type { Http2Stream } from './stream.ts';
import type { StreamLimit } from './stream-limit.ts';
import { StreamTable } from './stream-table.ts';

export interface ConnectionOptions {
  readonly role: Side;
  readonly clock: Clock;
  readonly flushQueue: FlushQueue;
  /** Further streams are refused; a client allows none. */
  readonly maxConcurrentStreams: number;
  /** What a client is told, which may be less. */
  readonly streamLimit?: StreamLimit;
  readonly pingPolicy: PingPolicy | undefined;
  /** Bytes that the peer may send on one stream beyond those we consumed. */
  readonly streamWindowBytes: number;
  /** Without it the connection's window has a fixed size. */
  readonly windowSizer?: WindowSizer | undefined;
}

export class Http2Connection<S extends Http2Stream, H> implements FrameSink {
  readonly sender: Sender;
  readonly windows: ReceiveWindows;
  readonly encoder = new HpackEncoder();
  readonly peer: PeerSettings = defaultSettings();
  closed = false;
  /** The peer's first frame has come, and was SETTINGS. */
  established = false;
  /** Called with every chunk; for the keepalive. */
  onHeard: (() => void) | undefined = undefined;
  /** The highest stream id the peer has opened (server). */
  lastStreamId = 0;
  /** The highest stream id we have opened (client). */
  lastOpened = 0;
  /** Streams of the peer above it are not served: our GOAWAY said so. */
  #acceptMax = limits.WINDOW_BYTES_LIMIT;
  readonly #stream: ByteStream;
  readonly #host: ConnectionHost<S, H>;
  readonly #role: Side;
  readonly #streamsMax: number;
  readonly #streamLimit: StreamLimit | undefined;
  readonly streamWindowBytes: number;
  readonly #pingPolicy: PingPolicy | undefined;
  readonly #reader: FrameReader;
  readonly #decoder = new HpackDecoder();
  readonly #blocks = new BlockCache<H>();
  readonly #block = new HeaderBlock();
  readonly #streams = new StreamTable<S>();
  readonly #resetByUs = new RecentIds(limits.RESET_STREAMS_REMEMBERED);
  readonly #floods: FloodGuard;
  #prefaceLeft: number;

  constructor(stream: ByteStream, host: ConnectionHost<S, H>, options: ConnectionOptions) {
    this.#stream = stream;
    this.#host = host;
    this.#role = options.role;
    this.#streamsMax = Math.min(options.maxConcurrentStreams, limits.STREAMS_MAX);
    this.#streamLimit = options.streamLimit;
    this.#pingPolicy = options.pingPolicy;
    this.streamWindowBytes = options.streamWindowBytes;
    this.#floods = new FloodGuard(options.clock);
    this.#reader = new FrameReader(this);
    this.#prefaceLeft = options.role === 'server' ? PREFACE.length : 0;
    const out = new OutBuffer(stream, options.flushQueue, () => this.#drained());
    this.sender = new Sender(out);
    this.windows = new ReceiveWindows(this.sender, this.streamWindowBytes, options.windowSizer);
    stream.handlers = {
      onData: (bytes) => this.#receive(bytes),
      onDrain: () => this.#drained(),
      onClose: (reason) => this.#close(reason ?? 'connection closed'),
    };
    if (options.role === 'client') writeRaw(out, PREFACE);
    const announced = options.streamLimit?.announced ?? options.maxConcurrentStreams;
    writeRaw(out, openingFrames(options.role, announced, this.windows));
  }

  get remoteAddress(): string {
    return this.#stream.remoteAddress;
  }

  /** The memory of the streams with their headers, and of unfinished frames and blocks. */
  get heldBytes(): number {
    const inputBytes = this.#reader.heldBytes + this.#block.buf.length + this.#decoder.table.bytes;
    return this.#streams.ownBytes + inputBytes;
  }

  // --- streams ---------------------------------------------------------------------------------------------------

  get streamCount(): number {
    return this.#streams.count;
  }

  markOpenEnded(stream: S): number {
    return this.#streams.markOpenEnded(stream);
  }

  /** All open streams, in order of opening. */
  streams(): S[] {
    return this.#streams.all();
  }

  addStream(stream: S): void {
    this.#streams.add(stream);
  }

  /** The `ownBytes` of an open stream have changed by this much. */
  noteKept(bytes: number): void {
    this.#streams.ownBytes += bytes;
  }

  /** The stream is over for both sides. */
  remove(stream: S): void {
    if (stream.gone) return;
    stream.gone = true;
    if (stream.localClosed) this.#floods.expectLateFrames();
    this.#streams.remove(stream);
    this.sender.drop(stream);
  }

  /** Sends RST_STREAM and forgets the stream. Frames still in flight are ignored. */
  reset(stream: S, errorCode: number): void {
    if (stream.gone) return;
    this.remove(stream);
    this.refuse(stream.id, errorCode);
  }

  /** RST_STREAM for a stream that was never opened here. */
  refuse(streamId: number, errorCode: number): void {
    this.#resetByUs.add(streamId);
    this.sender.resetStream(streamId, errorCode);
  }

  // --- ends ------------------------------------------------------------------------------------------------------

  /** GOAWAY: streams above `acceptMax` are ignored from now on. */
  sendGoAway(acceptMax: number, errorCode: number, text: string): void {
    this.#acceptMax = Math.min(this.#acceptMax, acceptMax);
    writeGoAway(this.sender.out, acceptMax, errorCode, text);
  }

  sendPing(payload: number): void {
    writePing(this.sender.out, 0, payload, 0);
  }

  /** A connection error: GOAWAY with the code, then the end. Returns false. */
  fail(errorCode: number, text: string): boolean {
    if (!this.closed) {
      if (errorCode === ErrorCode.ENHANCE_YOUR_CALM) this.#host.onFlood?.(text);
      this.sendGoAway(this.lastStreamId, errorCode, text);
      this.end(text);
    }
    return false;
  }

  /** Sends what is there and closes. */
  end(reason: string): void {
    if (this.closed) return;
    this.sender.out.end();
    this.#close(reason);
  }

  /** Closes at once. */
  destroy(reason: string): void {
    if (this.closed) return;
    this.#close(reason);
    this.#stream.destroy();
  }

  #close(reason: string): void {
    if (this.closed) return;
    this.closed = true;
    this.#reader.stop();
    this.sender.out.close();
    this.#host.onClosed(reason);
    this.#streams.clear();
  }

  // --- reading ---------------------------------------------------------------------------------------------------

  #receive(bytes: Uint8Array): void {
    if (this.closed) return;
    this.onHeard?.();
    let from = 0;
    if (this.#prefaceLeft > 0) {
      from = Math.min(this.#prefaceLeft, bytes.length);
      const offset = PREFACE.length - this.#prefaceLeft;
      if (!equalBytes(bytes.subarray(0, from), PREFACE.subarray(offset, offset + from))) {
        this.fail(ErrorCode.PROTOCOL_ERROR, 'bad connection preface');
        return;
      }
      this.#prefaceLeft -= from;
    }
    this.#reader.read(bytes, from);
  }

  #drained(): void {
    if (this.closed) return;
    this.sender.out.drained();
    // Serve held-back requests first, or large responses would take all the capacity again after every drain.
    this.#host.onRoom();
    this.sender.pump();
    this.#host.onRoom();
  }

  takesData(id: number): boolean {
    return this.#streams.find(id)?.remoteClosed === false;
  }

  onOversizedFrame(): void {
    this.fail(ErrorCode.FRAME_SIZE_ERROR, 'frame too large');
  }

  onFrame(type: number, flags: number, id: number, buf: Uint8Array, start: number, end: number): boolean {
    if (this.#block.streamId !== 0 && (type !== FrameType.CONTINUATION || id !== this.#block.streamId)) {
      return this.fail(ErrorCode.PROTOCOL_ERROR, 'header block interrupted');
    }
    if (!this.established) {
      if (type !== FrameType.SETTINGS || (flags & Flag.ACK) !== 0) {
        return this.fail(ErrorCode.PROTOCOL_ERROR, 'first frame is not SETTINGS');
      }
      this.established = true;
    }
    const error = checkFrameHeader(type, id, end - start);
    if (error !== ErrorCode.NO_ERROR) return this.fail(error, 'frame of the wrong length or stream');
    switch (type) {
      case FrameType.DATA:
        return this.#onData(flags, id, buf, start, end) && !this.closed;
      case FrameType.HEADERS:
        return this.#onHeaders(flags, id, buf, start, end) && !this.closed;
      case FrameType.CONTINUATION:
        return this.#onContinuation(flags, id, buf, start, end) && !this.closed;
      default:
        return this.#onControl(type, flags, id, buf, start, end) && !this.closed;
    }
  }

  #onControl(type: number, flags: number, id: number, buf: Uint8Array, start: number, end: number): boolean {
    switch (type) {
      case FrameType.WINDOW_UPDATE:
        return id === 0
          ? this.#onConnectionWindow(readUint31(buf, start))
          : this.#onStreamWindow(id, readUint31(buf, start));
      case FrameType.RST_STREAM:
        return this.#onRstStream(id, readUint32BE(buf, start));
      case FrameType.PING:
        return this.#onPing(flags, readUint32BE(buf, start), readUint32BE(buf, start + 4));
      case FrameType.SETTINGS:
        return this.#onSettings(flags, buf, start, end);
      case FrameType.GOAWAY:
        return this.#onGoAway(buf, start, end);
      default:
        return this.#idleFrame();
    }
  }

  /** Counts a frame that has no effect, and fails the connection if there are too many. */
  #idleFrame(): boolean {
    if (this.#floods.idle.take()) return true;
    return this.fail(ErrorCode.ENHANCE_YOUR_CALM, 'too many frames without effect');
  }

  /** An id of a stream that was never opened. Even ids never are: they are for push. */
  #isIdle(id: number): boolean {
    return (id & 1) === 0 || id > (this.#role === 'server' ? this.lastStreamId : this.lastOpened);
  }

  /** Handles a stream error, which the host sees as a reset. */
  #streamError(stream: S, errorCode: number): boolean {
    this.reset(stream, errorCode);
    this.#host.onReset(stream, errorCode);
    return this.#countReset();
  }

  /** Counts a running stream that the peer ended, by sending an early RST_STREAM or provoking one. */
  #countReset(cost = 1): boolean {
    if (this.#role === 'client' || cost === 0 || this.#floods.resets.take(cost)) return true;
    return this.fail(ErrorCode.ENHANCE_YOUR_CALM, 'too many resets');
  }

  #onData(flags: number, id: number, buf: Uint8Array, start: number, end: number): boolean {
    const length = end - start;
    if (!this.windows.take(length))
      return this.fail(ErrorCode.FLOW_CONTROL_ERROR, 'connection window exceeded');
    if ((flags & Flag.PADDED) !== 0) {
      const padding = length === 0 ? 0 : buf[start]!;
      if (padding >= length) return this.fail(ErrorCode.PROTOCOL_ERROR, 'padding exceeds the frame');
      start++;
      end -= padding;
    }
    const stream = this.#streams.find(id);
    if (stream === undefined) {
      if (!this.#dataOnUnknown(id, length)) return false;
    } else if (stream.remoteClosed) {
      if (!this.#streamError(stream, ErrorCode.STREAM_CLOSED)) return false;
    } else {
      stream.recvWindow -= length;
      if (stream.recvWindow < 0) return this.#streamError(stream, ErrorCode.FLOW_CONTROL_ERROR);
      const endStream = (flags & Flag.END_STREAM) !== 0;
      if (endStream) stream.remoteClosed = true;
      else if (start === end && !this.#idleFrame()) return false;
      if (length !== end - start) this.windows.consume(stream, length - (end - start));
      this.#host.onData(stream, buf, start, end, endStream);
    }
    this.windows.refill();
    return true;
  }

  #dataOnUnknown(id: number, length: number): boolean {
    if (this.#isIdle(id)) return this.fail(ErrorCode.PROTOCOL_ERROR, 'DATA on an idle stream');
    if (!this.#resetByUs.has(id) && id <= this.#acceptMax) this.refuse(id, ErrorCode.STREAM_CLOSED);
    return length >= limits.LATE_DATA_BYTES_MIN || this.#floods.takeLateFrame() || this.#idleFrame();
  }

  #onHeaders(flags: number, id: number, buf: Uint8Array, start: number, end: number): boolean {
    if ((flags & (Flag.PADDED | Flag.PRIORITY)) !== 0) {
      const rest = end - start - headersPrefixBytes(flags);
      if (rest < 0) return this.fail(ErrorCode.FRAME_SIZE_ERROR, 'HEADERS too short');
      const padding = (flags & Flag.PADDED) !== 0 ? buf[start]! : 0;
      if (padding > rest) return this.fail(ErrorCode.PROTOCOL_ERROR, 'padding exceeds the frame');
      start = end - rest;
      end -= padding;
    }
    const endStream = (flags & Flag.END_STREAM) !== 0;
    if ((flags & Flag.END_HEADERS) !== 0) return this.#onBlock(id, buf, start, end, endStream);
    this.#block.open(id, endStream, buf, start, end);
    return true;
  }

  #onContinuation(flags: number, id: number, buf: Uint8Array, start: number, end: number): boolean {
    const block = this.#block;
    if (block.streamId === 0) return this.fail(ErrorCode.PROTOCOL_ERROR, 'unexpected CONTINUATION');
    if (!block.add(buf, start, end)) return this.fail(ErrorCode.ENHANCE_YOUR_CALM, 'header block too large');
    if ((flags & Flag.END_HEADERS) === 0) return true;
    const { buf: whole, length } = block;
    block.close();
    return this.#onBlock(id, whole, 0, length, block.endStream);
  }

  #onBlock(id: number, buf: Uint8Array, start: number, end: number, endStream: boolean): boolean {
    const table = this.#decoder.table;
    const generation = table.generation;
    let head = this.#blocks.find(buf, start, end, generation);
    if (head === undefined) {
      if (!this.#decoder.decode(buf, start, end)) {
        return this.fail(ErrorCode.COMPRESSION_ERROR, 'malformed header block');
      }
      head = this.#host.parseHead(this.#decoder.fields, this.#decoder.overflowed);
      // A block that changes the table means something else the next time.
      if (table.generation === generation && this.#decoder.fields.length <= limits.CACHED_FIELDS_MAX)
        this.#blocks.add(buf, start, end, generation, head);
    }
    const stream = this.#streams.find(id);
    if (stream === undefined) return this.#headOnUnknown(id, head, endStream);
    if (stream.remoteClosed) return this.#streamError(stream, ErrorCode.STREAM_CLOSED);
    if (endStream) stream.remoteClosed = true;
    this.#host.onHead(id, stream, head, endStream);
    return true;
  }

  #headOnUnknown(id: number, head: H, endStream: boolean): boolean {
    if (this.#role === 'server' && (id & 1) === 1 && id > this.lastStreamId) {
      this.lastStreamId = id;
      this.#floods.opened(id, this.#streamLimit?.holdsBackAt(this.#streams.count + 1));
      if (id > this.#acceptMax) return this.#idleFrame();
      if (this.#streams.count >= this.#streamsMax) {
        this.refuse(id, ErrorCode.REFUSED_STREAM);
        return this.#idleFrame();
      }
      this.#host.onHead(id, undefined, head, endStream);
      return true;
    }
    if (this.#isIdle(id)) return this.fail(ErrorCode.PROTOCOL_ERROR, 'HEADERS on an idle stream');
    // Late frames of a stream we have reset are to be expected, others are not.
    if (this.#resetByUs.has(id) || this.#role === 'client')
      return this.#floods.takeLateFrame() || this.#idleFrame();
    return this.fail(ErrorCode.STREAM_CLOSED, 'HEADERS on a closed stream');
  }

  #onConnectionWindow(increment: number): boolean {
    if (increment === 0) return this.fail(ErrorCode.PROTOCOL_ERROR, 'window increment of 0');
    this.sender.window += increment;
    if (this.sender.window > limits.WINDOW_BYTES_LIMIT)
      return this.fail(ErrorCode.FLOW_CONTROL_ERROR, 'connection window overflow');
    this.sender.pump();
    this.#host.onRoom();
    return true;
  }

  #onStreamWindow(id: number, increment: number): boolean {
    const stream = this.#streams.find(id);
    if (stream === undefined)
      return !this.#isIdle(id) || this.fail(ErrorCode.PROTOCOL_ERROR, 'WINDOW_UPDATE on an idle stream');
    if (increment === 0) return this.#streamError(stream, ErrorCode.PROTOCOL_ERROR);
    stream.sendWindow += increment;
    if (stream.sendWindow > limits.WINDOW_BYTES_LIMIT) {
      return this.#streamError(stream, ErrorCode.FLOW_CONTROL_ERROR);
    }
    this.sender.streamOpened(stream);
    this.#host.onRoom();
    return true;
  }

  #onRstStream(id: number, errorCode: number): boolean {
    if (this.#role === 'server') this.sender.noteReset(id);
    const stream = this.#streams.find(id);
    if (stream === undefined) {
      if (this.#isIdle(id)) return this.fail(ErrorCode.PROTOCOL_ERROR, 'RST_STREAM on an idle stream');
      // It has crossed our own end of the stream.
      return this.#floods.takeLateFrame() || this.#countReset();
    }
    this.remove(stream);
    this.#host.onReset(stream, errorCode);
    // The Go client's KeepAliveOnce cancels its stream after each response.
    if (stream.headersSent || stream.localClosed) return true;
    return this.#countReset(this.#floods.resetCostOf(id, this.lastStreamId));
  }

  #onPing(flags: number, high: number, low: number): boolean {
    if ((flags & Flag.ACK) !== 0) {
      this.#host.onPong(high);
      return this.#idleFrame();
    }
    writePingAck(this.sender.out, this.#role, high, low);
    const active = this.sender.active;
    this.sender.active = false;
    const accepted = this.#pingPolicy === undefined || this.#pingPolicy.accept(active, this.#streams.count);
    // grpc-go pings once per round trip to estimate bandwidth, so a ping after call data is free.
    if (accepted && (active || this.#floods.pings.take())) return true;
    return this.fail(ErrorCode.ENHANCE_YOUR_CALM, 'too_many_pings');
  }

  #onSettings(flags: number, buf: Uint8Array, start: number, end: number): boolean {
    if ((flags & Flag.ACK) !== 0) {
      if (start === end) return this.#idleFrame();
      return this.fail(ErrorCode.FRAME_SIZE_ERROR, 'SETTINGS acknowledgement with a payload');
    }
    if (!this.#floods.settings.take()) return this.fail(ErrorCode.ENHANCE_YOUR_CALM, 'too many SETTINGS');
    const windowBefore = this.peer.initialWindowBytes;
    const error = readSettings(buf, start, end, this.#role, this.peer);
    if (error !== ErrorCode.NO_ERROR) return this.fail(error, 'bad SETTINGS');
    this.sender.frameBytesMax = this.peer.frameBytesMax;
    this.encoder.setTableBytesMax(this.peer.headerTableBytes);
    writeSettingsAck(this.sender.out);
    const delta = this.peer.initialWindowBytes - windowBefore;
    if (delta !== 0 && !this.#shiftWindows(delta)) return false;
    this.#host.onSettings(this.peer);
    return true;
  }

  /** A new initial window changes that of all open streams (section 6.9.2). */
  #shiftWindows(delta: number): boolean {
    for (const stream of this.#streams.all()) {
      stream.sendWindow += delta;
      if (stream.sendWindow > limits.WINDOW_BYTES_LIMIT) {
        return this.fail(ErrorCode.FLOW_CONTROL_ERROR, 'stream window overflow');
      }
      if (delta > 0) this.sender.streamOpened(stream);
    }
    this.#host.onRoom();
    return true;
  }

  #onGoAway(buf: Uint8Array, start: number, end: number): boolean {
    const text = decodeLatin1(
      buf.subarray(start + 8, Math.min(end, start + 8 + limits.GOAWAY_TEXT_BYTES_MAX)),
    );
    this.#host.onGoAway(readUint31(buf, start), readUint32BE(buf, start + 4), text);
    return this.#idleFrame();
  }
}
