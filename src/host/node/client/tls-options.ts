/** The `tls` option of `connect`. */
import { readFileSync } from 'node:fs';
import {
  BOOLEAN,
  invalidArgument,
  isBytes,
  OptionRules,
  rule,
  STRING,
  withWord,
} from '../../../clients/client/index.ts';
import type { TlsSource } from '../tls/reloading-files.ts';
import { settingsToConnect } from '../tls/settings.ts';
import { warnOnce } from './warnings.ts';

/** Certificates or a key in PEM format. */
export type Pem = string | Uint8Array;

/** Certificates and keys, as files or from memory. If all are files, they are read again whenever they have changed. */
export interface TlsOptions {
  /** A file with the certificate authorities to trust. Default: the system's, and those in `NODE_EXTRA_CA_CERTS`. */
  readonly caFile?: string | undefined;
  /** A file with the client's certificate, for servers that ask for one. */
  readonly certFile?: string | undefined;
  /** A file with the key of that certificate. */
  readonly keyFile?: string | undefined;
  /** The certificate authorities to trust, instead of `caFile`. */
  readonly ca?: Pem | readonly Pem[] | undefined;
  /** The client's certificate, instead of `certFile`. */
  readonly cert?: Pem | undefined;
  /** Its key, instead of `keyFile`. */
  readonly key?: Pem | undefined;
  /** The passphrase of an encrypted key. */
  readonly passphrase?: string | undefined;
  /** The name that the servers' certificates must have. Default: the endpoint's host. */
  readonly serverName?: string | undefined;
  /** The same as `serverName`, as `node:tls` spells it. */
  readonly servername?: string | undefined;
  /** Encrypts, but does not verify the server's certificate. */
  readonly skipVerify?: boolean | undefined;
  /** False means the same as `skipVerify`. */
  readonly rejectUnauthorized?: boolean | undefined;
}

const isPem = (value: unknown): boolean => STRING.accepts(value) || isBytes(value);
const PEM = rule('PEM in a string or a Buffer', (value) => [value].flat().every(isPem));
const RULES = {
  ...{ caFile: STRING, certFile: STRING, keyFile: STRING, ca: PEM, cert: PEM, key: PEM, passphrase: STRING },
  ...{ serverName: STRING, servername: STRING, skipVerify: BOOLEAN, rejectUnauthorized: BOOLEAN },
};
const FOREIGN =
  'rootCertificate certChain privateKey cacert pfx crl checkServerIdentity secureContext minVersion';
const OPTIONS = new OptionRules(RULES, Object.keys(RULES), FOREIGN.split(' '), [
  withWord('cas? certs? certificates? key'),
]);

/** Checks the options now. Files are read when the result is first called. */
export function sourceOf(tls: TlsOptions): () => Promise<TlsSource> {
  OPTIONS.check('tls', tls, warnOnce);
  for (const name of ['ca', 'cert', 'key'] as const) {
    if (tls[name] === undefined) continue;
    if (tls[`${name}File`]) throw invalidArgument(`tls: ${name} and ${name}File cannot be combined`);
    if (!joined(tls[name]).includes('-----BEGIN ')) {
      throw invalidArgument(`tls: ${name} must contain PEM. For the path of a file, use ${name}File.`);
    }
  }
  if ((tls.cert ?? tls.key) !== undefined && !((tls.cert ?? tls.certFile) && (tls.key ?? tls.keyFile))) {
    throw invalidArgument('tls: a certificate and its key must be given together');
  }
  let source: TlsSource | undefined;
  return async () => (source ??= await open(tls));
}

function joined(pem: Pem | readonly Pem[]): Buffer {
  return Buffer.concat([pem].flat().flatMap((each) => [Buffer.from(each), Buffer.from('\n')]));
}

async function open(tls: TlsOptions): Promise<TlsSource> {
  const { caFile = '', certFile = '', keyFile = '', ca, cert, key, passphrase } = tls;
  const skipVerify = tls.skipVerify ?? tls.rejectUnauthorized === false;
  if ((ca ?? cert ?? key ?? passphrase) === undefined) {
    const { ReloadingFiles } = await import('../tls/reloading-files.ts');
    return new ReloadingFiles(settingsToConnect({ caFile, certFile, keyFile, skipVerify }), {
      log: () => {},
    });
  }
  const { TlsPems } = await import('../tls/tls-pems.ts');
  const read = (pem: TlsOptions['ca'], file: string): Buffer | undefined => {
    if (pem !== undefined) return joined(pem);
    return file === '' ? undefined : readFileSync(file);
  };
  const pair = { certChain: read(cert, certFile), privateKey: read(key, keyFile), passphrase };
  const rootCertificate = read(ca, caFile);
  try {
    return new TlsPems({ rootCertificate, ...pair }, skipVerify);
  } catch (cause) {
    // OpenSSL's messages do not say what they are about.
    throw new Error(`tls: check ca, cert, key and passphrase: ${(cause as Error).message}`, { cause });
  }
}
