import type { ClientCertificate } from './client-certificate.ts';
import type { FailureKind } from './failure.ts';

/**
 * A reliable, ordered byte stream (a TCP or TLS connection, a Unix socket, a pair of buffers in the simulator).
 *
 * The owner sets `handlers` once, before the first event. Bytes given to `onData` belong to the receiver, which may
 * keep them; bytes given to `write` belong to the stream until it has sent them and must not change meanwhile.
 */
export interface ByteStream {
  /**
   * Queues bytes. Returns false when more than the stream's high-water mark waits to be sent. If some stay buffered, the
   * stream calls `onEnd` at most once. Its argument is true if they have been sent and are free again, and false if that will never be known.
   */
  write(bytes: Uint8Array, onEnd?: (isSent: boolean) => void): boolean;
  /** {@link write} of many pieces, which leave together. */
  writeAll(pieces: readonly Uint8Array[], onEnd?: (isSent: boolean) => void): boolean;
  /** Bytes queued and not yet taken by the system. */
  readonly bufferedBytes: number;
  /** Stops and resumes `onData`, to hold back a sender. */
  pause(): void;
  resume(): void;
  /** Sends what is queued, then closes. */
  end(): void;
  /** Closes at once; what is queued is lost. */
  destroy(): void;
  handlers: ByteStreamHandlers;
  /** True while the connection is being established. */
  readonly connecting?: boolean;
  /** Defined once an error has closed the stream. */
  readonly failureKind?: FailureKind | undefined;
  /** Where the other side is, for logs: `127.0.0.1:40312`. */
  readonly remoteAddress: string;
  /** Undefined unless the other side has shown a certificate by which it logs in. */
  readonly certificate?: ClientCertificate | undefined;
}

export interface ByteStreamHandlers {
  onData(bytes: Uint8Array): void;
  /** After `write` returned false: the queue is short again. */
  onDrain(): void;
  /** Called when the stream has closed; nothing is called afterwards. `reason`, if known, is for logs. */
  onClose(reason?: string): void;
}
