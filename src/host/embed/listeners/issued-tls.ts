/** The certificates that a member issues for itself with the CAs of its cluster file. */
import { must } from '../../../base/stdx/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { parseMemberUrl, serverNameOf } from '../../config/urls.ts';
import type { IssuedSide } from '../../node/tls/issued-side.ts';
import type { TlsSettings } from '../../node/tls/settings.ts';

/** Adds the certificate to settings that name an issuer. It is valid for all names and addresses of the member. */
export async function withCertificate(
  settings: TlsSettings,
  config: ServerConfig,
): Promise<TlsSettings & { readonly issued?: IssuedSide }> {
  if (settings.issuer === undefined) return settings;
  const urls = [
    ...[...config.advertiseClientUrls, ...config.advertisePeerUrls].map(parseMemberUrl),
    ...[...config.listenClientUrls, ...config.listenClientHttpUrls, ...config.listenPeerUrls],
    ...[...config.listenMetricsUrls, ...config.console.urls],
  ];
  const file = must(config.clusterFile, 'only a cluster file has issuers');
  const hosts = [...urls.map(serverNameOf), ...config.console.hosts, ...config.tlsSan];
  return { ...settings, issued: await file.sideOf(settings.issuer, hosts) };
}
