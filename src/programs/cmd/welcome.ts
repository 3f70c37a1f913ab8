/** The lines that a terminal shows when the member is ready. */
import { existsSync } from 'node:fs';
import { delimiter, dirname, join, relative, resolve, sep } from 'node:path';
import { shellWord } from '../../base/stdx/index.ts';
import type { ServerConfig } from '../../host/config/server-config.ts';
import { isSecure, type MemberUrl, parseMemberUrl } from '../../host/config/urls.ts';
import { QUOIN_VERSION } from '../../rpc/wire/index.ts';

const DEFAULT_ENDPOINT = 'http://127.0.0.1:2379';

/** `boundUrls` are the client URLs with their assigned ports. */
export function welcomeLines(
  config: ServerConfig,
  boundUrls: readonly string[],
  consoleLink: string | undefined,
): string[] {
  const bound = boundUrls.map(parseMemberUrl);
  const isHttpOnly = ({ text }: MemberUrl): boolean =>
    config.listenClientHttpUrls.some((url) => url.text === text);
  const api = bound.find((url) => !isHttpOnly(url)) ?? bound[0]!;
  const page = (config.listenClientHttpUrls.length > 0 ? config.listenClientHttpUrls : bound).find(
    ({ path }) => path === '',
  );
  const rows = [
    ['Clients:', boundUrls.join(', ')],
    ['Peers:', config.advertisePeerUrls.join(', ')],
    ['Metrics:', config.listenMetricsUrls.map(({ text }) => text).join(', ')],
    ['Data:', resolve(config.dataDir)],
    [
      'Console:',
      consoleLink ?? 'off (add --listen-console-urls=http://127.0.0.1:2382, or run "quoinctl console")',
    ],
    ['Raft Lab:', config.enableLab && page !== undefined ? `${localUrl(page)}/lab/` : ''],
  ] as const;
  const tool = [toolCommand(), ...connectionFlags(config, api)].map(shellWord).join(' ');
  return [
    // Scripts wait for these words of etcd's log.
    `Quoin ${QUOIN_VERSION}: member "${config.name}" is ready to serve client requests with the etcd v3 API.`,
    '',
    ...rows.filter(([, value]) => value !== '').map(([name, value]) => `  ${name.padEnd(10)}${value}`),
    '',
    'In another terminal:',
    '',
    ...['put greeting hello', 'get greeting', 'top'].map((command) => `  ${tool} ${command}`),
    '',
    'Press Ctrl-C to stop. Acknowledged writes are kept. For the full log, add --log-level=info.',
    '',
  ];
}

/** The URL under which this machine reaches a listener. */
function localUrl({ text, scheme, host, port, path }: MemberUrl): string {
  const isLocal = path === '' && ['localhost', '0.0.0.0', '::'].includes(host);
  return isLocal ? `${scheme}://127.0.0.1:${port}` : text;
}

function connectionFlags({ autoTls, clientTls }: ServerConfig, url: MemberUrl): string[] {
  const endpoint = localUrl(url);
  const flags = endpoint === DEFAULT_ENDPOINT ? [] : [`--endpoints=${endpoint}`];
  if (!isSecure(url)) return flags;
  // Self-signed certificates have no authority.
  flags.push(autoTls.clients && clientTls.certFile === '' ? '--insecure-skip-tls-verify' : '--cacert=FILE');
  const needsCertificate = clientTls.clientCertAuth || clientTls.trustedCaFile !== '';
  return needsCertificate ? [...flags, '--cert=FILE', '--key=FILE'] : flags;
}

/** The shortest way to run the `quoinctl` that was installed with this program. */
function toolCommand(): string {
  const folder = dirname(process.argv[1] ?? '');
  const path = join(folder, 'quoinctl');
  if (!existsSync(path) || process.env['PATH']?.split(delimiter).includes(folder)) return 'quoinctl';
  const near = relative(process.cwd(), path);
  if (near.startsWith('..')) return path;
  return near.includes(sep) ? near : `.${sep}${near}`;
}
