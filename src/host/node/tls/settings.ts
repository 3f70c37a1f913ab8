/** TLS settings of one side of a member, the clients' or the peers'. */

/** A certificate, its key and the CAs that vouch for the other end, in PEM. They exist only in memory. */
export interface IssuedTls {
  readonly cert: string;
  readonly key: string;
  readonly authority: string;
}

export interface TlsSettings {
  /** PEM files; '' for none. */
  readonly certFile: string;
  readonly keyFile: string;
  /** Shown when this member connects itself; '' for {@link certFile}. */
  readonly clientCertFile: string;
  readonly clientKeyFile: string;
  /** Clients must show a certificate that these authorities vouch for; '' for those of the system. */
  readonly trustedCaFile: string;
  readonly clientCertAuth: boolean;
  readonly crlFile: string;
  /** Only certificates with one of these common names, or (never both) for one of these hosts; empty for any. */
  readonly allowedNames: readonly string[];
  readonly allowedHostnames: readonly string[];
  /** Lets a certificate come from an address that it does not name. */
  readonly skipClientSanVerification: boolean;
  /** Clients do not check the server's certificate: no authority vouches for those that members made themselves. */
  readonly isSelfSigned: boolean;
  readonly versions: TlsVersions;
  /** The CA of the cluster file that issues the certificate, if no file has one. The peers' CA is also the trusted one. */
  readonly issuer?: 'server' | 'peer';
  /** Clients may log in with a certificate of the cluster file, but need none. */
  readonly takesIssuedLogins?: boolean;
}

export type TlsVersion = 'TLSv1.2' | 'TLSv1.3';

export interface TlsVersions {
  readonly min: TlsVersion;
  readonly max: TlsVersion;
  /** OpenSSL's cipher list for TLS 1.2; undefined for its default. */
  readonly ciphers: string | undefined;
}

/** Returns the settings for a program that is only a client. */
export function settingsToConnect(files: {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly skipVerify: boolean;
}): TlsSettings {
  return {
    certFile: files.certFile,
    keyFile: files.keyFile,
    clientCertFile: '',
    clientKeyFile: '',
    trustedCaFile: files.caFile,
    clientCertAuth: false,
    crlFile: '',
    allowedNames: [],
    allowedHostnames: [],
    skipClientSanVerification: true,
    isSelfSigned: files.skipVerify,
    versions: { min: 'TLSv1.2', max: 'TLSv1.3', ciphers: undefined },
  };
}

/** The opposite of etcd's `Empty`: true if a certificate or key is configured. */
export function hasCertificate(settings: TlsSettings): boolean {
  return settings.certFile !== '' || settings.keyFile !== '' || settings.issuer !== undefined;
}

/** Clients must show a certificate. */
export function asksForCertificate(settings: TlsSettings): boolean {
  return settings.clientCertAuth || settings.trustedCaFile !== '';
}
