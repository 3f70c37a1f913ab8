/** The setting `cluster-file`, and the settings that cannot be combined with it. */
import { ClusterFileError, HeldFile, readClusterFile } from '../cluster-file/index.ts';
import { asksForCertificate, type TlsSettings } from '../node/tls/settings.ts';
import { ConfigError } from './config-error.ts';
import type { Endpoints } from './endpoints.ts';
import { type Environment, emptyVariable, type ResolvedFlags } from './resolved-flags.ts';
import type { TlsConfig } from './tls.ts';
import { isSecure, parseMemberUrl } from './urls.ts';

const FLAG = 'cluster-file';

const MEMBERS = 'members are added with "quoin join"';
const RESTORE = 'such a cluster is restored with "quoin init --restore-from"';

/** Each with what takes its place. */
const EXCLUDED: Readonly<Record<string, string>> = {
  'initial-cluster': MEMBERS,
  'initial-cluster-token': 'the token is in the cluster file',
  'discovery-srv': MEMBERS,
  'discovery-token': MEMBERS,
  'discovery-endpoints': MEMBERS,
  'autopilot-dns': MEMBERS,
  'autopilot-size': MEMBERS,
  'autopilot-size-file': MEMBERS,
  'restore-from': RESTORE,
};

function refuse(message: string): never {
  throw new ConfigError(message, 1);
}

/** A member that lost this setting by mistake would found a cluster without TLS and passwords. */
function refuseLostSetting(flags: ResolvedFlags, environment: Environment): void {
  const ignored = flags.ignored.find(({ flag }) => flag === FLAG)?.name;
  if (ignored !== undefined)
    refuse(`${ignored} is ignored when a configuration file is used. Set ${FLAG} in that file instead`);
  const empty = flags.isSet(FLAG) ? `--${FLAG}` : emptyVariable(environment, FLAG);
  if (empty !== undefined) refuse(`${empty} is empty. Name the cluster file, or remove the setting`);
}

/** Undefined if there is none. Throws {@link ConfigError}. */
export function readClusterSetting(flags: ResolvedFlags, environment: Environment): HeldFile | undefined {
  const path = flags.value(FLAG) as string;
  if (path === '') return void refuseLostSetting(flags, environment);
  if (path === '-') refuse(`--${FLAG} must name a file, because a member reads it at each start`);
  for (const [flag, instead] of Object.entries(EXCLUDED)) {
    if (flags.isSet(flag) && String(flags.value(flag)) !== '')
      refuse(`--${flag} and --${FLAG} cannot both be set. Remove ${flag}, because ${instead}`);
  }
  try {
    return new HeldFile(path, readClusterFile(path));
  } catch (error) {
    if (!(error instanceof ClusterFileError)) throw error;
    refuse(`--${FLAG}: ${error.message}`);
  }
}

/**
 * Has the member issue a certificate for each port that has none. Whoever reaches the peer port can join such a cluster,
 * so that port must demand a certificate in any case. Throws {@link ConfigError}.
 */
export function withIssuedTls(tls: TlsConfig, endpoints: Endpoints): TlsConfig {
  const peerUrls = [...endpoints.listenPeerUrls, ...endpoints.advertisePeerUrls.map(parseMemberUrl)];
  const plain = peerUrls.find((url) => !isSecure(url));
  if (plain !== undefined) {
    refuse(
      `with --${FLAG}, peers need TLS, but ${plain.text} has none. Use https in listen-peer-urls and initial-advertise-peer-urls`,
    );
  }
  const { clientTls, peerTls, autoTls } = tls;
  const isPeerExplicit =
    autoTls.peers || peerTls.certFile + peerTls.clientCertFile + peerTls.trustedCaFile !== '';
  if (isPeerExplicit && (peerTls.certFile === '' || !asksForCertificate(peerTls))) {
    refuse(
      `with --${FLAG}, peers must verify each other. Set peer-cert-file, peer-key-file and peer-trusted-ca-file together, or remove them and peer-auto-tls`,
    );
  }
  // The CA's key is on every host, so comparing a peer's address with its certificate would only hinder peers behind NAT.
  const issuedPeer: TlsSettings = {
    ...peerTls,
    issuer: 'peer',
    clientCertAuth: true,
    skipClientSanVerification: true,
  };
  return {
    autoTls,
    clientTls:
      autoTls.clients || clientTls.certFile !== ''
        ? clientTls
        : { ...clientTls, issuer: 'server', takesIssuedLogins: !asksForCertificate(clientTls) },
    peerTls: isPeerExplicit ? peerTls : issuedPeer,
  };
}
