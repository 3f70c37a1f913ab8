/**
 * The current certificate, key, authorities and revocation list of one side. Each handshake reloads changed
 * files, so no restart is needed and no connection is lost. (etcd reloads certificates and revocation lists,
 * but not authorities.) An unusable change is logged once, and the previous content stays in use. So it does
 * while the files do not respond: after the start, they are only read in the thread pool.
 */

import { constants } from 'node:crypto';
import { type BigIntStats, readFileSync, statSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { LogSink } from '../../../base/platform/index.js';
import { pemBytes } from '../text.js';
import { threadPool } from '../thread-pool.js';
import { type AuthorityPool, poolOf } from './authority-pool.js';
import { fileErrorText } from './go-errors.js';
import { FILES_WAIT_MS_MAX } from './limits.js';
import { type PairFile, pairProblem } from './pair-problem.js';
import { certificateBlocks } from './pem.js';
import { RevocationList } from './revocation-list.js';
import { asksForCertificate, hasCertificate, type TlsSettings } from './settings.js';
import { SharedCheck } from './shared-check.js';
import { NO_CERTIFICATE_COMPRESSION } from './shown-certificates.js';
import { systemAuthorities } from './system-authorities.js';
import { earliestValidity, type Validity } from './validity.js';

/** The files cannot be used. `message` is for the operator. */
export class TlsFileError extends Error {
  override readonly name = 'TlsFileError';
}

/** The files' content at one time. */
export interface TlsMaterial {
  /** Undefined if there is no certificate to serve with. */
  readonly server: SecureContext | undefined;
  /** Made when it is first asked for: many members never connect by TLS. */
  client(): SecureContext;
  /** Authorities for the other side: those of the file, or those of the system. */
  authorities(): AuthorityPool;
  readonly revoked: RevocationList | undefined;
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

/** Where the material comes from. */
export interface TlsSource {
  readonly settings: TlsSettings;
  /** Returns the material that was read last, as a new object if it has changed. */
  current(): TlsMaterial;
  /** Looks for changes. A handshake waits for this, which takes a bounded time. */
  refresh?(): Promise<void>;
}

/** Returns a file's content. Throws {@link TlsFileError}. */
type Load = (path: string) => Buffer;

export class ReloadingFiles implements TlsSource {
  readonly settings: TlsSettings;
  readonly #log: LogSink;
  readonly #paths: readonly string[];
  readonly #check: SharedCheck;
  #material: TlsMaterial;
  /** The files' state when they were read last. */
  #seen: string;
  /** True if one of them could not be read then. That may pass without a change, so each check tries again. */
  #isUnread = false;

  /** Throws {@link TlsFileError} if the files cannot be used. */
  constructor(settings: TlsSettings, log: LogSink) {
    const { certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile, crlFile } = settings;
    this.settings = settings;
    this.#log = log;
    this.#paths = [certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile, crlFile].filter(
      (path) => path !== '',
    );
    this.#seen = this.#paths.map(looksOf).join(' ');
    this.#material = this.#read(readTlsFile);
    const warn = (): void =>
      log.log('warn', 'TLS files do not respond; the former ones go on', { paths: this.#paths });
    this.#check = new SharedCheck(() => this.#reload(), FILES_WAIT_MS_MAX, warn);
  }

  current(): TlsMaterial {
    return this.#material;
  }

  async refresh(): Promise<void> {
    if (this.#paths.length > 0) await this.#check.run();
  }

  async #reload(): Promise<void> {
    const looks = await Promise.all(this.#paths.map(lookOnThread));
    const isChanged = looks.join(' ') !== this.#seen;
    if (!isChanged && !this.#isUnread) return;
    this.#seen = looks.join(' ');
    const contents = await Promise.all(this.#paths.map((path, i) => readOnThread(path, looks[i]!)));
    try {
      this.#material = this.#read((path) => {
        const content = contents[this.#paths.indexOf(path)]!;
        if (content instanceof TlsFileError) throw content;
        return content;
      });
      this.#isUnread = false;
      this.#log.log('info', 'reloaded TLS files', { paths: this.#paths });
    } catch (error) {
      if (!(error instanceof TlsFileError)) throw error;
      this.#isUnread = contents.includes(error);
      if (!isChanged) return;
      this.#log.log('warn', 'failed to reload TLS files; the former ones go on', {
        paths: this.#paths,
        error: error.message,
      });
    }
  }

  #read(load: Load): TlsMaterial {
    const { settings } = this;
    const { versions, certFile, keyFile, trustedCaFile } = settings;
    const trusted = trustedCaFile === '' ? undefined : readAuthorities(trustedCaFile, load);
    const base: SecureContextOptions = {
      minVersion: versions.min,
      maxVersion: versions.max,
      secureOptions: SECURE_OPTIONS + NO_CERTIFICATE_COMPRESSION,
      ...(versions.ciphers === undefined ? {} : { ciphers: versions.ciphers }),
      // Named to clients who are asked for a certificate. Without any Node.js would load a list of its own.
      ca: trusted?.blocks ?? [],
      sessionIdContext: SESSION_CONTEXT,
    };
    const pair = hasCertificate(settings) ? readPair(certFile, keyFile, load) : undefined;
    const clientPair =
      settings.clientCertFile === '' ? pair : readPair(settings.clientCertFile, settings.clientKeyFile, load);
    let client = this.#paths.length === 0 ? undefined : contextOf(base, clientPair);
    let validities: readonly Validity[] | undefined;
    const blocksOf = (each: Pair | undefined) =>
      each === undefined ? [] : certificateBlocks(each.cert.content);
    return {
      server: pair === undefined ? undefined : contextOf(base, pair),
      client: () => (client ??= contextOf(base)),
      authorities: () => trusted?.pool ?? systemAuthorities(),
      revoked: this.#readRevoked(load),
      validities: () =>
        (validities ??= [
          earliestValidity('cert-file', blocksOf(pair)),
          earliestValidity('client-cert-file', clientPair === pair ? [] : blocksOf(clientPair)),
          earliestValidity('trusted-ca-file', trusted?.blocks ?? []),
        ].filter((each) => each !== undefined)),
    };
  }

  #readRevoked(load: Load): RevocationList | undefined {
    const { crlFile } = this.settings;
    if (crlFile === '' || !asksForCertificate(this.settings)) return undefined;
    const content = load(crlFile);
    try {
      return new RevocationList(content);
    } catch (error) {
      throw new TlsFileError(`${crlFile}: x509: malformed crl (${(error as Error).message})`);
    }
  }
}

/** A pipe, such as `<(command)`, can be read once per process. */
const PIPES_READ = new Map<string, Buffer>();

/** A replaced file has a new inode, and a rewritten file has a new timestamp. */
function looksFrom(stats: BigIntStats): string {
  if (!stats.isFile() && !stats.isDirectory()) return 'pipe';
  const { dev, ino, size, mtimeNs, ctimeNs } = stats;
  return `${dev}:${ino}:${size}:${mtimeNs}:${ctimeNs}`;
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown';

function looksOf(path: string): string {
  try {
    return PIPES_READ.has(path) ? 'pipe' : looksFrom(statSync(path, { bigint: true }));
  } catch (error) {
    return codeOf(error);
  }
}

async function lookOnThread(path: string): Promise<string> {
  if (PIPES_READ.has(path)) return 'pipe';
  return threadPool.run('certificates', () => stat(path, { bigint: true })).then(looksFrom, codeOf);
}

async function readOnThread(path: string, looks: string): Promise<Buffer | TlsFileError> {
  // A new pipe may never get a writer, and would then keep its thread and end all reloading.
  if (looks === 'pipe') return PIPES_READ.get(path) ?? new TlsFileError(`${path}: not a regular file`);
  return threadPool
    .run('certificates', () => readFile(path))
    .then(pemBytes, (error) => new TlsFileError(fileErrorText(path, error)));
}

/** Throws {@link TlsFileError}. */
export function readTlsFile(path: string): Buffer {
  try {
    const content = PIPES_READ.get(path) ?? pemBytes(readFileSync(path));
    if (looksOf(path) === 'pipe') PIPES_READ.set(path, content);
    return content;
  } catch (error) {
    throw new TlsFileError(fileErrorText(path, error));
  }
}

interface Pair {
  readonly cert: PairFile;
  readonly key: PairFile;
}

function readPair(certFile: string, keyFile: string, load: Load): Pair {
  return {
    cert: { path: certFile, content: load(certFile) },
    key: { path: keyFile, content: load(keyFile) },
  };
}

/** Parses strictly, because skipping part of the file could silently leave no certificate trusted. */
function readAuthorities(path: string, load: Load): { blocks: string[]; pool: AuthorityPool } {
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
