/** The certificates of a member: those it was given, or those it makes for itself. */
import { join } from 'node:path';
import type { LogSink } from '../../../base/platform/index.ts';
import { localAddressOf } from '../../config/local-address.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { isSecure, type MemberUrl, serverNameOf } from '../../config/urls.ts';
import { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { selfSignedPair } from '../../node/tls/self-signed.ts';
import { asksForCertificate, hasCertificate, type TlsSettings } from '../../node/tls/settings.ts';
import { withCertificate } from './issued-tls.ts';

export interface MemberTls {
  /** Undefined if only peers are served by TLS. */
  readonly clients: ReloadingFiles | undefined;
  readonly peers: ReloadingFiles;
}

interface Side {
  readonly name: 'client' | 'peer';
  readonly settings: TlsSettings;
  readonly isAuto: boolean;
  readonly urls: readonly MemberUrl[];
}

async function settingsOf(
  side: Side,
  config: ServerConfig,
  dataDir: string,
  log: LogSink,
): Promise<TlsSettings> {
  if (!side.isAuto) return withCertificate(side.settings, config);
  if (hasCertificate(side.settings)) {
    log.log('warn', `ignoring ${side.name} auto TLS since certs given`);
    return side.settings;
  }
  const pair = await selfSignedPair({
    folder: join(dataDir, 'fixtures', side.name),
    hosts: side.urls.map(serverNameOf),
    validityYears: config.autoTls.validityYears,
    log,
  });
  const settings = { ...side.settings, ...pair, isSelfSigned: true };
  if (side.name === 'client' || settings.clientCertFile !== '') return settings;
  return withoutAuthority(settings, log);
}

/** Self-signed certificates have no authority to verify them against, so the checks are skipped, as in etcd. */
function withoutAuthority(settings: TlsSettings, log: LogSink): TlsSettings {
  const { allowedNames, allowedHostnames, crlFile } = settings;
  if (asksForCertificate(settings) || crlFile !== '' || allowedNames.length + allowedHostnames.length > 0) {
    log.log('warn', 'ignoring what peer certificates must be, since members make them themselves', {
      detail:
        'with --peer-auto-tls the peer certificates are self-signed, so they are not checked against a certificate authority, a revocation list or the allowed names',
      remedy: 'to verify peers, use --peer-cert-file and --peer-key-file instead of --peer-auto-tls',
    });
  }
  const checks = {
    trustedCaFile: '',
    clientCertAuth: false,
    crlFile: '',
    allowedNames: [],
    allowedHostnames: [],
  };
  return { ...settings, ...checks };
}

/** A certificate does not help where no client is served by TLS, and its owner may not know. */
function noteIgnored(side: Side, log: LogSink): void {
  const scheme = side.name === 'client' ? 'http or unix' : 'HTTP';
  const flag = side.name === 'client' ? '--client-cert-auth' : '--peer-client-cert-auth';
  for (const url of side.urls) {
    if (isSecure(url)) continue;
    const field = { [`${side.name}-url`]: url.text };
    if (side.settings.certFile !== '') {
      const text = `scheme is ${scheme} while key and cert files are present; ignoring key and cert files`;
      log.log('warn', text, field);
    }
    if (side.settings.clientCertAuth) {
      log.log(
        'warn',
        `scheme is ${scheme} while ${flag} is enabled; ignoring client cert auth for this URL`,
        field,
      );
    }
  }
}

/** How this member identifies itself to peers. They check its certificate against the address from which it connects. */
export type PeerTls = ReloadingFiles & { readonly localAddress?: string | undefined };

export async function openPeerTls(config: ServerConfig, dataDir: string, log: LogSink): Promise<PeerTls> {
  const side: Side = {
    name: 'peer',
    settings: config.peerTls,
    isAuto: config.autoTls.peers,
    urls: config.listenPeerUrls,
  };
  const settings = await settingsOf(side, config, dataDir, log);
  if (settings.issuer !== undefined) {
    log.log('info', 'starting with peer TLS', { 'tls-info': 'issued with the cluster file' });
  } else if (hasCertificate(settings)) {
    log.log('info', 'starting with peer TLS', {
      'tls-info': `cert = ${settings.certFile}, key = ${settings.keyFile}, client-cert=${settings.clientCertFile}, client-key=${settings.clientKeyFile}, trusted-ca = ${settings.trustedCaFile}, client-cert-auth = ${settings.clientCertAuth}, crl-file = ${settings.crlFile}`,
    });
  }
  noteIgnored(side, log);
  return Object.assign(new ReloadingFiles(settings, log), { localAddress: localAddressOf(config, log) });
}

/** Rejects if a file that is needed cannot be used. */
export async function openTls(config: ServerConfig, dataDir: string, log: LogSink): Promise<MemberTls> {
  const peers = await openPeerTls(config, dataDir, log);
  const side: Side = {
    name: 'client',
    settings: config.clientTls,
    isAuto: config.autoTls.clients,
    urls: [...config.listenClientUrls, ...config.listenClientHttpUrls],
  };
  const settings = await settingsOf(side, config, dataDir, log);
  noteIgnored(side, log);
  const isNeeded = [...side.urls, ...config.listenMetricsUrls].some(isSecure);
  const clients = isNeeded ? new ReloadingFiles(settings, log) : undefined;
  return { clients, peers };
}
