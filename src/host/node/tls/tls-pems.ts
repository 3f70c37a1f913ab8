/** A client's TLS files, from memory. */
import { createSecureContext } from 'node:tls';
import { poolOf } from './authority-pool.ts';
import { certificateBlocks } from './pem.ts';
import type { TlsMaterial, TlsSource } from './reloading-files.ts';
import { settingsToConnect, type TlsSettings } from './settings.ts';
import { NO_CERTIFICATE_COMPRESSION } from './shown-certificates.ts';
import { systemAuthorities } from './system-authorities.ts';

export interface Pems {
  /** Authorities that vouch for the servers. Default: those of the system. */
  readonly rootCertificate?: Buffer | undefined;
  readonly privateKey?: Buffer | undefined;
  readonly certChain?: Buffer | undefined;
  readonly passphrase?: string | undefined;
}

export class TlsPems implements TlsSource {
  readonly settings: TlsSettings;
  readonly hasAuthorities: boolean;
  readonly #material: TlsMaterial;

  /** Throws if they cannot be used. */
  constructor(
    { rootCertificate, privateKey: key, certChain: cert, passphrase }: Pems = {},
    skipVerify = false,
  ) {
    const blocks = rootCertificate && certificateBlocks(rootCertificate);
    if (blocks?.length === 0) throw new Error('the root certificate is not in PEM');
    const trusted = blocks && poolOf(blocks);
    const context = createSecureContext({
      minVersion: 'TLSv1.2',
      secureOptions: NO_CERTIFICATE_COMPRESSION,
      // Without any Node.js would load a list of its own.
      ca: [...(blocks ?? [])],
      ...(key && { key, passphrase }),
      ...(cert && { cert }),
    });
    this.settings = settingsToConnect({ caFile: '', certFile: '', keyFile: '', skipVerify });
    this.hasAuthorities = Boolean(trusted);
    this.#material = {
      server: undefined,
      client: () => context,
      authorities: () => trusted ?? systemAuthorities(),
      validities: () => [],
    };
  }

  current(): TlsMaterial {
    return this.#material;
  }
}
