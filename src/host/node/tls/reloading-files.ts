/**
 * The current certificate, key, authorities and revocation list of one side. Each handshake reloads changed
 * files, so no restart is needed, and only the connections of revoked certificates are lost. (etcd reloads certificates and revocation lists,
 * but not authorities.) The three are reloaded separately, so that a half-finished renewal delays no revocation.
 */

import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { LogSink } from '../../../base/platform/index.ts';
import { type AuthorityPool, poolOf } from './authority-pool.ts';
import type { IssuedSide } from './issued-side.ts';
import { FILES_WAIT_MS_MAX } from './limits.ts';
import { type PairFile, pairProblem } from './pair-problem.ts';
import { certificateBlocks } from './pem.ts';
import { RevocableConnections } from './revocable-connections.ts';
import { RevocationList } from './revocation-list.ts';
import { asksForCertificate, hasCertificate, type IssuedTls, type TlsSettings } from './settings.ts';
import { SharedCheck } from './shared-check.ts';
import { NO_CERTIFICATE_COMPRESSION, type ShownCertificates } from './shown-certificates.ts';
import { systemAuthorities } from './system-authorities.ts';
import { earliestValidity, type Validity } from './validity.ts';
import { type Load, TlsFileError, WatchedFiles } from './watched-files.ts';

export { readTlsFile, TlsFileError } from './watched-files.ts';

/** The files' content at one time. */
export interface TlsMaterial {
  /** Undefined if there is no certificate to serve with. */
  readonly server: SecureContext | undefined;
  /** Made when it is first asked for: many members never connect by TLS. */
  client(): SecureContext;
  /** Authorities for the other side: those of the file, or those of the system. */
  authorities(): AuthorityPool;
  /** One for each file with certificates. They are parsed at the first call. */
  validities(): readonly Validity[];
}

/**
 * Renegotiation is off because it lets a client load the server. Tickets are off so that every new connection
 * does a full handshake against the current authorities and revocation list.
 */
const SECURE_OPTIONS = constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET;

/** Sessions of one side are not resumed at the other; OpenSSL wants a name for that wherever certificates are asked for. */
const SESSION_CONTEXT = 'quoin';

/** Stands for the path of what exists only in memory. */
const ISSUED = 'the cluster file';

/** Where the material comes from. */
export interface TlsSource {
  readonly settings: TlsSettings;
  /** Returns the material that was read last, as a new object if it has changed. */
  current(): TlsMaterial;
  /** Looks for changes. A handshake waits for this, which takes a bounded time. */
  refresh?(): Promise<void>;
  /** Returns why one of the certificates is revoked. If none is, the socket is closed as soon as one comes to be. */
  checkRevocation?(socket: Socket, shown: ShownCertificates): string | undefined;
}

/** Returns why a certificate must not be used, or undefined if it may. */
export type CertificateCheck = (certificate: PairFile) => string | undefined;

interface Pairs {
  readonly server: Pair | undefined;
  readonly client: Pair | undefined;
}

export class ReloadingFiles implements TlsSource {
  readonly settings: TlsSettings;
  readonly #pairs: WatchedFiles<Pairs | undefined>;
  readonly #trusted: WatchedFiles<Authorities | undefined>;
  readonly #revoked: WatchedFiles<RevocationList | undefined>;
  readonly #check: SharedCheck | undefined;
  readonly #revocable: RevocableConnections;
  #material: TlsMaterial;
  /** What the member has issued for itself, and its state when the material was made. */
  readonly issued: IssuedSide | undefined;
  #issuedUsed: IssuedTls | undefined;

  /** Throws {@link TlsFileError} if the files cannot be used. `problemOf` also judges each renewed certificate. */
  constructor(
    settings: TlsSettings & { readonly issued?: IssuedSide },
    log: LogSink,
    problemOf?: CertificateCheck,
  ) {
    const { issued, certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile } = settings;
    const crlFile = asksForCertificate(settings) ? settings.crlFile : '';
    this.settings = settings;
    this.issued = issued;
    this.#trusted = new WatchedFiles([trustedCaFile], log, (load) =>
      trustedCaFile === '' ? undefined : readAuthorities(trustedCaFile, load),
    );
    this.#pairs = new WatchedFiles([certFile, keyFile, clientCertFile, clientKeyFile], log, (load) =>
      issued ? undefined : readPairs(settings, load, problemOf),
    );
    this.#revoked = new WatchedFiles([crlFile], log, (load) =>
      crlFile === '' ? undefined : readRevoked(crlFile, load),
    );
    this.#material = this.#combine();
    this.#revocable = new RevocableConnections(log, () => void this.refresh());
    const groups = [this.#revoked, this.#trusted, this.#pairs];
    const paths = groups.flatMap((group) => group.paths);
    const reload = async (group: WatchedFiles<unknown>): Promise<void> => {
      if (!(await group.reload())) return;
      if (group === this.#revoked) this.#revocable.closeRevoked(this.#revoked.content!);
      else this.#material = this.#combine();
    };
    const reloadAll = async (): Promise<void> => void (await Promise.all(groups.map(reload)));
    const warn = (): void =>
      log.log('warn', 'TLS files do not respond; the former ones go on', {
        paths,
        detail:
          'reading the TLS files takes too long, so the member keeps using the certificates and keys that it loaded earlier',
        remedy: 'check the file system that holds these files',
      });
    this.#check = paths.length === 0 ? undefined : new SharedCheck(reloadAll, FILES_WAIT_MS_MAX, warn);
  }

  current(): TlsMaterial {
    if (this.issued?.current !== this.#issuedUsed) this.#material = this.#combine();
    return this.#material;
  }

  async refresh(): Promise<void> {
    await this.#check?.run();
  }

  checkRevocation(socket: Socket, shown: ShownCertificates): string | undefined {
    // The handshake may have begun before a rotation dropped the CA.
    if (this.settings.issuer === 'peer' && !this.issued!.admits(socket, shown[0]!.source))
      return 'tls: the certificate is of a secret that has been dropped';
    const revoked = this.#revoked.content;
    if (revoked === undefined) return undefined;
    const serials = shown.map(({ source }) => source.serialNumber);
    const found = serials.find((serial) => revoked.has(serial));
    if (found !== undefined) return `transport: certificate serial ${found.toLowerCase()} revoked`;
    this.#revocable.add(socket, serials);
    return undefined;
  }

  #combine(): TlsMaterial {
    const { issuer, takesIssuedLogins } = this.settings;
    const issued = this.issued?.current;
    this.#issuedUsed = issued;
    const pairs = issued ? issuedPairs(issued) : this.#pairs.content!;
    const trustsIssued = issued !== undefined && (issuer === 'peer' || takesIssuedLogins === true);
    const trusted = trustsIssued
      ? readAuthorities(ISSUED, () => Buffer.from(issued.authority))
      : this.#trusted.content;
    const options = optionsOf(this.settings, trusted);
    let client: SecureContext | undefined;
    let validities: readonly Validity[] | undefined;
    // What the member has issued never expires.
    const blocksOf = (each: Pair | undefined) =>
      each === undefined || issuer !== undefined ? [] : certificateBlocks(each.cert.content);
    return {
      server: pairs.server && contextOf(options, pairs.server),
      client: () => (client ??= contextOf(options, pairs.client)),
      authorities: () => trusted?.pool ?? systemAuthorities(),
      validities: () =>
        (validities ??= [
          earliestValidity('cert-file', blocksOf(pairs.server)),
          earliestValidity('client-cert-file', pairs.client === pairs.server ? [] : blocksOf(pairs.client)),
          earliestValidity('trusted-ca-file', trustsIssued ? [] : (trusted?.blocks ?? [])),
        ].filter((each) => each !== undefined)),
    };
  }
}

function optionsOf({ versions }: TlsSettings, trusted?: Authorities): SecureContextOptions {
  return {
    minVersion: versions.min,
    maxVersion: versions.max,
    secureOptions: SECURE_OPTIONS + NO_CERTIFICATE_COMPRESSION,
    ...(versions.ciphers === undefined ? {} : { ciphers: versions.ciphers }),
    // Named to clients who are asked for a certificate. Without any Node.js would load a list of its own.
    ca: trusted?.blocks ?? [],
    sessionIdContext: SESSION_CONTEXT,
  };
}

function readRevoked(path: string, load: Load): RevocationList {
  const content = load(path);
  try {
    return new RevocationList(content);
  } catch (error) {
    throw new TlsFileError(`${path}: x509: malformed crl (${(error as Error).message})`);
  }
}

interface Pair {
  readonly cert: PairFile;
  readonly key: PairFile;
}

function issuedPairs({ cert, key }: IssuedTls): Pairs {
  const pair = {
    cert: { path: ISSUED, content: Buffer.from(cert) },
    key: { path: ISSUED, content: Buffer.from(key) },
  };
  return { server: pair, client: pair };
}

function readPairs(settings: TlsSettings, load: Load, problemOf?: CertificateCheck): Pairs {
  const read = (certFile: string, keyFile: string): Pair => {
    const pair = {
      cert: { path: certFile, content: load(certFile) },
      key: { path: keyFile, content: load(keyFile) },
    };
    // Only OpenSSL can tell whether it will take the pair.
    contextOf(optionsOf(settings), pair);
    const problem = problemOf?.(pair.cert);
    if (problem !== undefined) throw new TlsFileError(problem);
    return pair;
  };
  const { certFile, keyFile, clientCertFile, clientKeyFile } = settings;
  const server = hasCertificate(settings) ? read(certFile, keyFile) : undefined;
  return { server, client: clientCertFile === '' ? server : read(clientCertFile, clientKeyFile) };
}

interface Authorities {
  readonly blocks: string[];
  readonly pool: AuthorityPool;
}

/** Parses strictly, because skipping part of the file could silently leave no certificate trusted. */
function readAuthorities(path: string, load: Load): Authorities {
  const blocks = [...certificateBlocks(load(path))];
  if (blocks.length === 0) throw new TlsFileError(`${path}: no certificate found`);
  try {
    return { blocks, pool: poolOf(blocks) };
  } catch (error) {
    throw new TlsFileError(`${path}: x509: malformed certificate (${(error as Error).message})`);
  }
}

function contextOf(options: SecureContextOptions, pair?: Pair): SecureContext {
  try {
    return createSecureContext(
      pair === undefined ? options : { ...options, cert: pair.cert.content, key: pair.key.content },
    );
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH' || code === 'ERR_OSSL_X509_KEY_TYPE_MISMATCH') {
      throw new TlsFileError('tls: private key does not match public key');
    }
    throw new TlsFileError((pair && pairProblem(pair.cert, pair.key)) ?? `tls: ${message}`);
  }
}
