/** Warnings for settings that were given but have no effect, above all those that ask for a protection. */

import type { JwtOptions } from '../node/jwt.ts';
import { asksForCertificate, type TlsSettings } from '../node/tls/settings.ts';
import { unusedTokenOptions } from './auth-token.ts';
import type { BackupConfig } from './backup.ts';
import type { ConsoleConfig } from './console.ts';
import { corsNotes } from './cors.ts';
import type { Discovery } from './discovery.ts';
import type { Endpoints } from './endpoints.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import {
  type ConfigNote,
  type Environment,
  emptyVariable,
  ignoredNote,
  type ResolvedFlags,
} from './resolved-flags.ts';
import type { TlsConfig } from './tls.ts';
import { isSecure, type MemberUrl, parseMemberUrl } from './urls.ts';

interface Config extends BackupConfig, Endpoints, TlsConfig {
  readonly console: ConsoleConfig;
  readonly discovery: Discovery | undefined;
  readonly jwt: JwtOptions | undefined;
  readonly bcryptCost: number;
}

/** The flags that decide which certificates a port accepts. */
const CLIENT_CHECKS = ['client-crl-file', 'client-cert-allowed-cn', 'client-cert-allowed-hostname'];
const PEER_CHECKS = ['peer-crl-file', 'peer-cert-allowed-cn', 'peer-cert-allowed-hostname'];

const TLS_CHOICES = ['tls-min-version', 'cipher-suites'];

/** An empty value turns these off, and often means that an environment variable or a secret was missing. */
const PROTECTIONS = [
  ...['config-file', 'cert-file', 'trusted-ca-file', 'client-cert-auth', ...CLIENT_CHECKS],
  ...['peer-cert-file', 'peer-trusted-ca-file', 'peer-client-cert-auth', ...PEER_CHECKS],
  ...[...TLS_CHOICES, 'discovery-cacert', 'auth-token', 'host-whitelist'],
  ...['audit-log', 'audit-reads', 'console-mask', 'user-rate-limits', 'prefix-rate-limits'],
];

/** Notes those of the flags that are set to something other than their default. */
function notesFor(flags: ResolvedFlags, names: readonly string[], because: string): ConfigNote[] {
  return names
    .filter((name) => !['', SERVER_FLAGS.get(name)!.default].includes(String(flags.value(name))))
    .map((name) => ignoredNote(`--${name}`, because));
}

/** Returns the flag or environment variable by which a setting is empty, if it is. */
function emptySetting(flags: ResolvedFlags, environment: Environment, name: string): string | undefined {
  if (!flags.isSet(name)) return flags.isFromFile ? undefined : emptyVariable(environment, name);
  return String(flags.value(name)) === '' ? `--${name}` : undefined;
}

function backupNotes({ backup, restore }: Config, flags: ResolvedFlags): ConfigNote[] {
  const archive = backup ?? restore;
  if (archive === undefined)
    return notesFor(flags, ['backup-key-file', 'backup-credentials'], 'there is no --backup-url');
  const problem = archive.credentialsProblem;
  return problem === undefined
    ? []
    : [{ level: 'warn', message: 'the credentials file may be misread', fields: { problem } }];
}

interface Side {
  /** What the side's flags begin with. */
  readonly prefix: '' | 'peer-';
  readonly checks: readonly string[];
  readonly settings: TlsSettings;
  readonly urls: readonly MemberUrl[];
}

/** Certificates and `--client-cert-auth` on a plain URL get etcd's warnings, when the port is opened. */
function sideNotes(flags: ResolvedFlags, { prefix, checks, settings, urls }: Side): ConfigNote[] {
  const needTls = [`${prefix}auto-tls`, `${prefix}trusted-ca-file`, ...checks];
  const notes = urls
    .filter((url) => !isSecure(url))
    .flatMap((url) => notesFor(flags, needTls, `${url.text} does not use TLS`));
  if (asksForCertificate(settings) || !urls.some(isSecure)) return notes;
  return [
    ...notes,
    ...notesFor(flags, checks, `no certificate is required without --${prefix}trusted-ca-file`),
  ];
}

function tlsNotes(config: Config, flags: ResolvedFlags): ConfigNote[] {
  const { clientTls, peerTls, listenPeerUrls, discovery } = config;
  const clientUrls = [...config.listenClientUrls, ...config.listenClientHttpUrls];
  const usesTls = [
    ...clientUrls,
    ...listenPeerUrls,
    ...config.listenMetricsUrls,
    ...config.console.urls,
  ].some(isSecure);
  const registry = discovery?.kind === 'registry' ? discovery.endpoints.map(parseMemberUrl) : [];
  return [
    ...sideNotes(flags, { prefix: '', checks: CLIENT_CHECKS, settings: clientTls, urls: clientUrls }),
    ...sideNotes(flags, { prefix: 'peer-', checks: PEER_CHECKS, settings: peerTls, urls: listenPeerUrls }),
    ...(clientTls.issuer
      ? []
      : notesFor(flags, ['tls-san'], 'the certificate for clients is not from --cluster-file')),
    ...(usesTls ? [] : notesFor(flags, TLS_CHOICES, 'no URL uses TLS')),
    ...registry
      .filter((url) => !isSecure(url))
      .flatMap((url) =>
        notesFor(flags, ['discovery-cacert', 'discovery-cert'], `${url.text} does not use TLS`),
      ),
  ];
}

function loginNotes({ jwt, bcryptCost }: Config, flags: ResolvedFlags): ConfigNote[] {
  return [
    ...unusedTokenOptions(flags.value('auth-token') as string).map((name) =>
      ignoredNote(
        `the option ${JSON.stringify(name)} of --auth-token`,
        'this kind of token does not have it',
      ),
    ),
    ...(jwt === undefined ? [] : notesFor(flags, ['auth-token-ttl'], 'a JWT has the ttl of --auth-token')),
    ...(flags.value('bcrypt-cost') === bcryptCost
      ? []
      : notesFor(flags, ['bcrypt-cost'], 'it is not between 4 and 31')),
  ];
}

export function ignoredSettingNotes(
  config: Config,
  flags: ResolvedFlags,
  environment: Environment,
): ConfigNote[] {
  return [
    ...flags.ignored.map(({ name }) => ignoredNote(name, 'there is a configuration file')),
    ...PROTECTIONS.flatMap((name) => emptySetting(flags, environment, name) ?? []).map((name) =>
      ignoredNote(name, 'it is empty'),
    ),
    ...backupNotes(config, flags),
    ...tlsNotes(config, flags),
    ...loginNotes(config, flags),
    ...corsNotes(flags.value('cors') as readonly string[]),
  ];
}
