/** Reads the error of a connection once, where Node.js reports it. */
import type { Failure, FailureKind } from '../../../base/platform/index.ts';

/** The code of an error for a certificate that this side has rejected. */
export const UNTRUSTED = 'ERR_QUOIN_UNTRUSTED';

const KINDS: Readonly<Record<string, FailureKind>> = {
  ECONNREFUSED: 'refused',
  ENOTFOUND: 'unknown-host',
  EAI_AGAIN: 'unknown-host',
  ETIMEDOUT: 'silent',
  EPROTO: 'tls',
  [UNTRUSTED]: 'untrusted',
};

/** OpenSSL's codes for the alerts with which the other side rejects a certificate. Their prefix depends on its release. */
const REJECTING_ALERT = /^ERR_SSL_.*ALERT_.*(?:CERTIFICATE|UNKNOWN_CA)/;

function kindOf({ code = '', syscall }: NodeJS.ErrnoException): FailureKind {
  if (code === 'ENOENT' && syscall === 'connect') return 'no-socket';
  if (REJECTING_ALERT.test(code)) return 'untrusted';
  return KINDS[code] ?? (String(code).startsWith('ERR_SSL_') ? 'tls' : 'other');
}

export function failureOf(error: Error): Failure {
  return { kind: kindOf(error), text: error.message || String(error) };
}

/** TLS cannot reject a certificate after the handshake, so a Quoin member sends Go's text for that in place of a response. */
const REJECTING_TEXT = /^(?!HTTP\/)[^\r\n]*(?:certificate|x509)/i;

/** `bytes` are those that could not be read as a response. */
export function malformedResponse(error: Error, bytes: Buffer): Failure {
  const kind = REJECTING_TEXT.test(bytes.toString('latin1')) ? 'untrusted' : 'other';
  return { kind, text: `malformed response: ${error.message}` };
}
