/** TLS on both sides of a proxy, by its flags. */

import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import type { LogSink } from '../../../base/platform/index.ts';
import { commonNameOf } from '../../../host/node/tls/certificate-names.ts';
import { CipherSuiteError, cipherList } from '../../../host/node/tls/cipher-suites.ts';
import type { PairFile } from '../../../host/node/tls/pair-problem.ts';
import { ReloadingFiles } from '../../../host/node/tls/reloading-files.ts';
import { selfSignedPair } from '../../../host/node/tls/self-signed.ts';
import { settingsToConnect, type TlsVersion, type TlsVersions } from '../../../host/node/tls/settings.ts';
import { CommandLineError, type Settings } from './command-line.ts';
import { noteIgnored } from './ignored-flags.ts';

/** Undefined if the members are asked in plain text. */
export function tlsToMembers(settings: Settings, log: LogSink): ReloadingFiles | undefined {
  const [caFile, certFile, keyFile] = ['cacert', 'cert', 'key'].map((name) => settings.text(name)) as [
    string,
    string,
    string,
  ];
  const skipVerify = settings.isOn('insecure-skip-tls-verify');
  if (caFile === '' && certFile === '' && keyFile === '' && !skipVerify) return undefined;
  checkPair(certFile, keyFile);
  if (skipVerify) log.log('warn', '--insecure-skip-tls-verify was given: nobody checks who the members are');
  return new ReloadingFiles(settingsToConnect({ caFile, certFile, keyFile, skipVerify }), log, namedUser);
}

/** Members treat the common name as the user, so all callers would act as that user. */
function namedUser({ path, content }: PairFile): string | undefined {
  const name = commonNameOf(new X509Certificate(content));
  return name === '' ? undefined : `cert has non empty Common Name (${name}): ${path}`;
}

function checkPair(certFile: string, keyFile: string): void {
  if ((certFile === '') === (keyFile === '')) return;
  throw new CommandLineError(`KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]`);
}

/** Undefined if callers are served in plain text. */
export async function tlsToCallers(
  settings: Settings,
  host: string,
  log: LogSink,
): Promise<ReloadingFiles | undefined> {
  const versions = readVersions(settings);
  const files = {
    certFile: settings.text('cert-file'),
    keyFile: settings.text('key-file'),
    trustedCaFile: settings.text('trusted-ca-file'),
  };
  checkPair(files.certFile, files.keyFile);
  const isAuto = settings.isOn('auto-tls');
  const validityYears = settings.number('self-signed-cert-validity');
  if (isAuto && validityYears === 0) {
    throw new CommandLineError('selfSignedCertValidity is invalid,it should be greater than 0');
  }
  const own = settingsToConnect({ caFile: '', certFile: '', keyFile: '', skipVerify: false });
  const common = { ...own, versions, crlFile: settings.text('client-crl-file') };
  if (files.trustedCaFile === '')
    noteIgnored(settings, ['client-crl-file'], 'it needs --trusted-ca-file', log);
  if (files.certFile !== '') return new ReloadingFiles({ ...common, ...files }, log);
  if (files.trustedCaFile !== '') {
    throw new CommandLineError('--trusted-ca-file needs --cert-file and --key-file');
  }
  if (!isAuto) {
    const because = 'clients are served in plain text without --cert-file or --auto-tls';
    noteIgnored(settings, ['tls-min-version', 'tls-max-version', 'listen-cipher-suites'], because, log);
    if (/^(https|unixs):/.test(settings.text('metrics-addr')))
      throw new CommandLineError('--metrics-addr with TLS needs --cert-file and --key-file, or --auto-tls');
    return undefined;
  }
  const folder = join(settings.text('data-dir'), 'fixtures', 'proxy');
  const pair = await selfSignedPair({ folder, hosts: [host], validityYears, log });
  return new ReloadingFiles({ ...common, ...pair, isSelfSigned: true }, log);
}

const VERSIONS: Readonly<Record<string, TlsVersion>> = { 'TLS1.2': 'TLSv1.2', 'TLS1.3': 'TLSv1.3' };

function readVersions(settings: Settings): TlsVersions {
  const read = (name: string, fallback: TlsVersion): TlsVersion => {
    const text = settings.text(name);
    const version = text === '' ? fallback : VERSIONS[text];
    if (version !== undefined) return version;
    const wanted = '(must be one of: TLS1.2, TLS1.3)';
    throw new CommandLineError(
      `${name} is invalid: unexpected TLS version ${JSON.stringify(text)} ${wanted}`,
    );
  };
  const min = read('tls-min-version', 'TLSv1.2');
  const max = read('tls-max-version', 'TLSv1.3');
  if (min > max) throw new CommandLineError(`min version (${min}) is greater than max version (${max})`);
  const suites = settings.list('listen-cipher-suites');
  if (min === 'TLSv1.3' && suites.length > 0) {
    throw new CommandLineError('cipher suites cannot be configured when only TLS1.3 is enabled');
  }
  try {
    return { min, max, ciphers: cipherList(suites) };
  } catch (error) {
    if (error instanceof CipherSuiteError) throw new CommandLineError(error.message);
    throw error;
  }
}
