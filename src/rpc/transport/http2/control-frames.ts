/** Frames that concern the connection as a whole, written to its output buffer. */
import { encodeUtf8, putUint32BE } from '../../../base/stdx/index.ts';
import { ErrorCode, Flag, FRAME_HEADER_BYTES, FrameType, PREFACE, putFrameHeader } from './frame.ts';
import { PROBE_BYTES } from './limits.ts';
import type { OutBuffer } from './out-buffer.ts';
import type { Side } from './settings.ts';

const PING_BYTES = 8;
const GOAWAY_FIXED_BYTES = 8;

function goAwayFrame(lastStreamId: number, errorCode: number, text: string): Uint8Array {
  const debug = encodeUtf8(text);
  const length = GOAWAY_FIXED_BYTES + debug.length;
  const frame = new Uint8Array(FRAME_HEADER_BYTES + length);
  let at = putFrameHeader(frame, 0, length, FrameType.GOAWAY, 0, 0);
  at = putUint32BE(frame, at, lastStreamId);
  at = putUint32BE(frame, at, errorCode);
  frame.set(debug, at);
  return frame;
}

export function writeGoAway(out: OutBuffer, lastStreamId: number, errorCode: number, text: string): void {
  writeRaw(out, goAwayFrame(lastStreamId, errorCode, text));
}

/**
 * The whole response to a rejected certificate: SETTINGS, which must come first, and a GOAWAY with the
 * reason.
 */
export function refusalFrames(role: Side, text: string): Uint8Array {
  const preface = role === 'client' ? PREFACE : new Uint8Array(0);
  const refusal = goAwayFrame(0, ErrorCode.INADEQUATE_SECURITY, text);
  const frames = new Uint8Array(preface.length + FRAME_HEADER_BYTES + refusal.length);
  frames.set(preface);
  frames.set(refusal, putFrameHeader(frames, preface.length, 0, FrameType.SETTINGS, 0, 0));
  return frames;
}

/** The payload's eight bytes as two halves. */
export function writePing(out: OutBuffer, flags: number, high: number, low: number): void {
  out.reserve(FRAME_HEADER_BYTES + PING_BYTES);
  let at = putFrameHeader(out.buf, out.len, PING_BYTES, FrameType.PING, flags, 0);
  at = putUint32BE(out.buf, at, high);
  out.len = putUint32BE(out.buf, at, low);
}

/** The payload with which grpc-go measures the bandwidth, in two halves. */
const PROBE_HIGH = 0x02041010;
const PROBE_LOW = 0x090e0707;
const PROBE_ACK = new Uint8Array(FRAME_HEADER_BYTES + PING_BYTES);
putFrameHeader(PROBE_ACK, 0, PING_BYTES, FrameType.PING, Flag.ACK, 0);
putUint32BE(PROBE_ACK, putUint32BE(PROBE_ACK, FRAME_HEADER_BYTES, PROBE_HIGH), PROBE_LOW);

/**
 * grpc-go sends a probe after every response unless its last one is still unanswered, and never times it out. That
 * doubles the reads and writes of a client that sends one request at a time. A server therefore answers a probe only
 * when it has sent enough data for the result to matter.
 */
export function writePingAck(out: OutBuffer, role: Side, high: number, low: number): void {
  if (role === 'server' && high === PROBE_HIGH && low === PROBE_LOW) out.sendAfter(PROBE_ACK, PROBE_BYTES);
  else writePing(out, Flag.ACK, high, low);
}

export function writeSettingsAck(out: OutBuffer): void {
  out.reserve(FRAME_HEADER_BYTES);
  out.len = putFrameHeader(out.buf, out.len, 0, FrameType.SETTINGS, Flag.ACK, 0);
}

export function writeRaw(out: OutBuffer, bytes: Uint8Array): void {
  out.reserve(bytes.length);
  out.buf.set(bytes, out.len);
  out.len += bytes.length;
}
