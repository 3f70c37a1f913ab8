/**
 * The server side of TLS. It secures a newly accepted socket, or closes it and reports why. The files are
 * checked for changes before each handshake. Handshakes are limited in time and number; see `limits.ts`.
 *
 * OpenSSL supplies the peer's certificate, but we verify it ourselves; see `chain.ts`.
 */

import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { ClientCertificate } from '../../../base/platform/index.ts';
import { certificateRole } from '../../../base/platform/index.ts';
import { canonicalAddress, must } from '../../../base/stdx/index.ts';
import { addressOf } from '../net/socket-address.ts';
import { type AlternativeNames, alternativeNames, commonNameOf } from './certificate-names.ts';
import { exclusionOf, foreignAddress } from './client-checks.ts';
import { HUNG_UP, handshakeErrorText } from './go-errors.ts';
import { type HandshakeTap, tapHandshake } from './handshake-tap.ts';
import { FILES_CHECK_INTERVAL_MS, HANDSHAKE_TIMEOUT_MS, TOO_MANY_HANDSHAKES } from './limits.ts';
import { closeWith } from './rejection.ts';
import type { ReloadingFiles, TlsMaterial } from './reloading-files.ts';
import { asksForCertificate } from './settings.ts';
import { distrustOf, type ShownCertificates, shownCertificates } from './shown-certificates.ts';
import { closeIfStuck } from './stuck-output.ts';

/** A rejected connection. */
export interface Rejection {
  readonly remoteAddress: string;
  readonly serverName: string;
  /** The names in the peer's certificate, if it presented one. */
  readonly names: AlternativeNames | undefined;
  readonly error: string;
}

export interface TlsAcceptorOptions {
  readonly files: ReloadingFiles;
  /** Protocols that may be spoken (ALPN), best first. */
  readonly protocols: readonly string[];
  onRejected(rejection: Rejection): void;
  /** Returns the bytes to send to an HTTP/2 client whose certificate is rejected. Default: none. */
  readonly closingBytes?: (error: string, isHttp2: boolean) => Uint8Array;
  /**
   * Has Node.js read in pieces of 16 instead of 64 KiB. That saves an idle connection about 8 kB of resident memory, and
   * costs up to 0.2 ms of CPU time per megabyte received.
   */
  readonly hasSmallBuffers?: boolean;
  /** Default: {@link HANDSHAKE_TIMEOUT_MS}. */
  readonly handshakeTimeoutMs?: number;
  /** By default there is no limit. */
  readonly handshakesMax?: (() => number) | undefined;
}

/** `certificate` is the one by which the client logs in, if any. */
export type OnSecure = (socket: TLSSocket, certificate: ClientCertificate | undefined) => void;

/** A handshake that is in progress, or whose certificate is being verified. */
interface Handshake {
  /** The raw socket until TLS has taken it over. */
  socket: Socket & Partial<Pick<TLSSocket, 'servername' | 'alpnProtocol'>>;
  readonly material: TlsMaterial;
  /** Saved here because a closed socket no longer reports it. */
  readonly remoteAddress: string;
  readonly host: string | undefined;
  readonly late: NodeJS.Timeout;
}

const ignore = (): void => {};

export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  readonly #onSecure: OnSecure;
  readonly #asks: boolean;
  /** Oldest first. */
  readonly #handshakes = new Set<Handshake>();
  /** Connections that wait for the check of the files. */
  readonly #waiting = new Set<Socket>();
  readonly #checks: NodeJS.Timeout;

  constructor(options: TlsAcceptorOptions, onSecure: OnSecure) {
    this.#options = options;
    this.#onSecure = onSecure;
    this.#asks = asksForCertificate(options.files.settings);
    this.#checks = setInterval(() => void options.files.refresh(), FILES_CHECK_INTERVAL_MS).unref();
  }

  /** Begins a handshake, once the files have been checked for changes. */
  accept(raw: Socket): void {
    const remoteAddress = addressOf(raw);
    this.#waiting.add(raw.on('error', ignore));
    void this.#options.files.refresh().then(() => {
      if (!this.#waiting.delete(raw)) return;
      if (!raw.destroyed) return this.#admit(raw.off('error', ignore), remoteAddress);
      const error = raw.errored === null ? HUNG_UP : handshakeErrorText(raw.errored);
      this.#options.onRejected({ remoteAddress, serverName: '', names: undefined, error });
    });
  }

  #admit(raw: Socket, remoteAddress: string): void {
    const { files, handshakeTimeoutMs, handshakesMax, hasSmallBuffers } = this.#options;
    const material = files.current();
    if (handshakesMax !== undefined && this.#handshakes.size >= handshakesMax()) this.#dropOldest();
    const host = raw.remoteAddress;
    const late = setTimeout(
      () => this.#reject(handshake, 'i/o timeout'),
      handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS,
    );
    const handshake: Handshake = { socket: raw, material, remoteAddress, host, late };
    this.#handshakes.add(handshake);
    if (hasSmallBuffers === true && raw.readableLength === 0) this.#beginAtFirstBytes(handshake);
    else this.#begin(handshake);
  }

  /** Node.js allocates 64 KiB for a connection's input, unless it is handed bytes that were read already. */
  #beginAtFirstBytes(handshake: Handshake): void {
    const raw = handshake.socket;
    const onError = (error: Error): void => this.#reject(handshake, handshakeErrorText(error));
    const onClose = (): void => this.#reject(handshake, HUNG_UP);
    raw.on('error', onError).on('close', onClose);
    raw.once('data', (chunk) => {
      raw.off('error', onError).off('close', onClose);
      raw.pause().unshift(chunk);
      this.#begin(handshake);
    });
    raw.resume();
  }

  #begin(handshake: Handshake): void {
    const { protocols } = this.#options;
    const { socket: raw, material } = handshake;
    const socket = new TLSSocket(raw, {
      isServer: true,
      secureContext: must(material.server, 'a TLS listener has a certificate'),
      requestCert: this.#asks || this.#options.files.settings.takesIssuedLogins === true,
      // Has OpenSSL refuse clients without a certificate; it refuses no others.
      rejectUnauthorized: this.#asks,
      ALPNCallback: ({ protocols: offered }) => protocols.find((protocol) => offered.includes(protocol)),
    });
    handshake.socket = socket;
    closeIfStuck(raw, socket);
    const tap = this.#asks ? tapHandshake(raw, socket, 'CLIENT') : undefined;
    socket.on('error', (error) => this.#reject(handshake, handshakeErrorText(error)));
    socket.once('close', () => this.#reject(handshake, HUNG_UP));
    socket.once('secure', () => void this.#check(handshake, socket, tap));
  }

  /** Drops connections in their handshake. */
  close(): void {
    clearInterval(this.#checks);
    for (const raw of this.#waiting) raw.destroy();
    this.#waiting.clear();
    for (const handshake of [...this.#handshakes]) {
      this.#end(handshake);
      handshake.socket.destroy();
    }
  }

  #dropOldest(): void {
    const [oldest] = this.#handshakes;
    if (oldest !== undefined) this.#reject(oldest, TOO_MANY_HANDSHAKES);
  }

  /** False if it has ended before. */
  #end(handshake: Handshake): boolean {
    clearTimeout(handshake.late);
    return this.#handshakes.delete(handshake);
  }

  async #check(handshake: Handshake, socket: TLSSocket, tap: HandshakeTap | undefined): Promise<void> {
    let shown: ShownCertificates = [];
    if (tap !== undefined) {
      let problem: string | undefined;
      try {
        shown = shownCertificates(socket, tap);
        problem = await this.#problemOf(shown, handshake);
      } catch (error) {
        // A certificate that cannot be parsed is rejected.
        problem = (error as Error).message;
      }
      if (problem !== undefined) {
        this.#reject(handshake, problem, shown);
        return;
      }
    }
    if (!this.#end(handshake) || socket.destroyed) return;
    this.#onSecure(socket, this.#loginOf(socket, shown));
  }

  #loginOf(socket: TLSSocket, [verified]: ShownCertificates): ClientCertificate | undefined {
    const { settings, issued } = this.#options.files;
    if (settings.clientCertAuth) return { name: commonNameOf(verified!.source) };
    // A certificate of another CA is ignored, so that its client can log in with a password.
    const offered = settings.takesIssuedLogins ? socket.getPeerX509Certificate() : undefined;
    if (offered === undefined || !issued!.admits(socket, offered)) return undefined;
    return { name: commonNameOf(offered), role: certificateRole(offered.serialNumber) };
  }

  async #problemOf(
    shown: ShownCertificates,
    { socket, material, host }: Handshake,
  ): Promise<string | undefined> {
    const { files } = this.#options;
    const { settings } = files;
    const [certificate] = shown;
    if (certificate === undefined) return "tls: client didn't provide a certificate";
    const problem =
      distrustOf(shown, material.authorities(), { purpose: 'client' }) ??
      exclusionOf(certificate, settings) ??
      files.checkRevocation(socket, shown);
    if (problem !== undefined || settings.skipClientSanVerification || host === undefined) return problem;
    return foreignAddress(certificate, canonicalAddress(host));
  }

  #reject(handshake: Handshake, error: string, shown: ShownCertificates = []): void {
    if (!this.#end(handshake)) return;
    const { socket, remoteAddress } = handshake;
    const [certificate] = shown;
    this.#options.onRejected({
      remoteAddress,
      serverName: typeof socket.servername === 'string' ? socket.servername : '',
      names: certificate && alternativeNames(certificate),
      error,
    });
    const { closingBytes } = this.#options;
    if (certificate === undefined || closingBytes === undefined) {
      socket.destroy();
      return;
    }
    closeWith(socket, closingBytes(error, socket.alpnProtocol === 'h2'));
  }
}
