/** File and handshake errors with the texts of Go's libraries, which etcd operators know. */

const ERRNO_TEXTS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EISDIR: 'is a directory',
  ENOTDIR: 'not a directory',
};

/** Why a file could not be read: `open /x: no such file or directory`. */
export function fileErrorText(path: string, error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return `open ${path}: ${ERRNO_TEXTS[code ?? ''] ?? message}`;
}

/** The other side has closed the connection during the handshake. */
export const HUNG_UP = 'EOF';

/** Go's texts for OpenSSL's error codes. Other errors keep OpenSSL's text. */
const HANDSHAKE_TEXTS: Readonly<Record<string, string>> = {
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: "tls: client didn't provide a certificate",
  ERR_SSL_HTTP_REQUEST: 'tls: first record does not look like a TLS handshake',
  ERR_SSL_WRONG_VERSION_NUMBER: 'tls: first record does not look like a TLS handshake',
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'tls: client offered only unsupported versions',
  ERR_SSL_NO_SHARED_CIPHER: 'tls: no cipher suite supported by both client and server',
  ERR_SSL_NO_APPLICATION_PROTOCOL: 'tls: client requested unsupported application protocols',
  ERR_TLS_ALPN_CALLBACK_INVALID_RESULT: 'tls: client requested unsupported application protocols',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: 'remote error: tls: unknown certificate authority',
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: 'remote error: tls: certificate required',
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE: 'remote error: tls: handshake failure',
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION: 'remote error: tls: protocol version not supported',
  ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL: 'remote error: tls: no application protocol',
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: 'remote error: tls: bad certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN: 'remote error: tls: unknown certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: 'remote error: tls: expired certificate',
  ERR_TLS_HANDSHAKE_TIMEOUT: 'i/o timeout',
  ECONNRESET: HUNG_UP,
  EPIPE: HUNG_UP,
};

/** Why a handshake failed. */
export function handshakeErrorText(error: Error): string {
  return HANDSHAKE_TEXTS[(error as NodeJS.ErrnoException).code ?? ''] ?? error.message;
}

const SOCKET_TEXTS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset by peer',
  EPIPE: 'broken pipe',
  ETIMEDOUT: 'connection timed out',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network is unreachable',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'cannot assign requested address',
  ENOTFOUND: 'no such host',
  EAI_AGAIN: 'temporary failure in name resolution',
  ...ERRNO_TEXTS,
};

interface SocketError extends NodeJS.ErrnoException {
  readonly address?: string;
  readonly port?: number;
  readonly hostname?: string;
}

/** Why a connection failed or was lost: `dial tcp 127.0.0.1:2380: connect: connection refused`. */
export function connectionErrorText(error: Error): string {
  const { code = '', syscall, address, port, hostname } = error as SocketError;
  const text = SOCKET_TEXTS[code];
  if (text === undefined || syscall === undefined) return handshakeErrorText(error);
  if (hostname !== undefined) return `dial tcp: lookup ${hostname}: ${text}`;
  if (syscall !== 'connect' || address === undefined) return `${syscall}: ${text}`;
  const target =
    port === undefined
      ? `unix ${address}`
      : `tcp ${address.includes(':') ? `[${address}]` : address}:${port}`;
  return `dial ${target}: connect: ${text}`;
}
