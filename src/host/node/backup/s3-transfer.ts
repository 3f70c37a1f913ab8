/** Sends the body of a request, and tells a slow transfer from one in which no bytes move. */
import { readFile } from 'node:fs/promises';
import type { ClientRequest } from 'node:http';
import type { Socket } from 'node:net';

/** Node.js shows no progress within one write. */
const PIECE_BYTES = 64 * 1024;

/** The silence that ends a request is counted in this many looks, so a pause of the process does not count. */
const LOOKS = 10;

/**
 * Buffers that cannot be seen, such as a proxy's, are given the time to empty at 1 Mbit/s. A socket's buffer on Linux grows
 * to 4 MiB.
 */
const HIDDEN_BYTES_MAX = 4 * 1024 * 1024;
const HIDDEN_BYTES_PER_LOOK = 125_000;

/** How much of a body the kernel has taken. */
export interface Sent {
  bytes: number;
}

/** The number of requests that have begun to send from a buffer, and whose last write has not succeeded. */
const senders = new WeakMap<ArrayBufferLike, number>();

/** A response can come before the end of its request, and a request that has failed counts for ever. */
export function isBeingSent({ buffer }: Uint8Array): boolean {
  return (senders.get(buffer) ?? 0) > 0;
}

function countSender({ buffer }: Uint8Array, change: 1 | -1): void {
  senders.set(buffer, (senders.get(buffer) ?? 0) + change);
}

/** Writes the body and ends the request, which must have the header `Content-Length`. */
export function sendBody(request: ClientRequest, body: Uint8Array | string | undefined, sent: Sent): void {
  if (body === undefined || typeof body === 'string') return void request.end(body);
  countSender(body, 1);
  sendPiece(request, body, sent);
}

function sendPiece(request: ClientRequest, body: Uint8Array, sent: Sent): void {
  const piece = body.subarray(sent.bytes, sent.bytes + PIECE_BYTES);
  request.write(piece, (error) => {
    sent.bytes += piece.length;
    // A destroyed socket may not have sent the piece.
    if (error || request.socket?.destroyed === true) return;
    if (sent.bytes < body.length) sendPiece(request, body, sent);
    else countSender(body, -1);
  });
  if (sent.bytes + piece.length === body.length) request.end();
}

/** Calls `onSilence` if nothing moves in either direction for `silenceMs`, which includes the wait for a connection. */
export function watchSilence(
  request: ClientRequest,
  sent: Sent,
  silenceMs: number,
  onSilence: () => void,
): void {
  let progress = '';
  let queued: number | undefined;
  let quietLooks = 0;
  let isClosed = false;
  const look = async (): Promise<void> => {
    const { socket } = request;
    const before = { progress, queued };
    progress = `${sent.bytes} ${socket?.connecting} ${socket?.bytesRead}`;
    const isQuiet = progress === before.progress;
    // The kernel asks for more only when a third of its buffer is free, and the end of the body gives no sign at all.
    queued = isQuiet && socket && sent.bytes > 0 ? await unacknowledgedBytes(socket) : undefined;
    quietLooks = isQuiet && queued === (before.queued ?? queued) ? quietLooks + 1 : 0;
    const hiddenBytes = (queued ?? 0) > 0 ? 0 : Math.min(sent.bytes, HIDDEN_BYTES_MAX);
    if (isClosed) return;
    if (quietLooks >= LOOKS + Math.floor(hiddenBytes / HIDDEN_BYTES_PER_LOOK)) onSilence();
    else timer.refresh();
  };
  const timer = setTimeout(look, silenceMs / LOOKS).unref();
  request.on('close', () => {
    isClosed = true;
    clearTimeout(timer);
  });
}

/** Resolves with the bytes in the kernel's send queue, or with undefined on systems other than Linux. See proc_net(5). */
async function unacknowledgedBytes(socket: Socket): Promise<number | undefined> {
  const { localPort = 0, remotePort = 0, remoteFamily } = socket;
  const path = `/proc/self/net/${remoteFamily === 'IPv6' ? 'tcp6' : 'tcp'}`;
  const table = await readFile(path, 'latin1').catch(() => '');
  const [local, remote] = [localPort, remotePort].map((port) => port.toString(16).padStart(4, '0'));
  const digits = new RegExp(`:${local} \\w+:${remote} 01 (\\w+):`, 'i').exec(table)?.[1];
  return digits === undefined ? undefined : Number.parseInt(digits, 16);
}
