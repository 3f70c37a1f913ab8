/** Why a connection or a request has failed. Code decides by the kind, and the text is only for people. */
export interface Failure {
  readonly kind: FailureKind;
  readonly text: string;
}

/**
 * - `refused`: the host has responded that nothing listens at the address.
 * - `no-socket`: the file of a Unix socket does not exist.
 * - `unknown-host`: the host's name cannot be resolved.
 * - `untrusted`: one side has rejected the other's certificate.
 * - `tls`: TLS has failed for another reason.
 * - `silent`: nothing has come in time.
 */
export type FailureKind = 'refused' | 'no-socket' | 'unknown-host' | 'untrusted' | 'tls' | 'silent' | 'other';

/** A failure that no decision tells apart from others. */
export const otherFailure = (text: string): Failure => ({ kind: 'other', text });

export const CONNECTION_CLOSED = otherFailure('the connection was closed');

/** A failure that is thrown. */
export class FailureError extends Error {
  readonly kind: FailureKind;

  constructor({ kind, text }: Failure, options?: ErrorOptions) {
    super(text, options);
    this.kind = kind;
  }
}
