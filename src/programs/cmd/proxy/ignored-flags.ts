/** Warnings for the flags of a proxy that do not have the effect that their user expects. */
import type { LogSink } from '../../../base/platform/index.ts';
import type { Settings } from './command-line.ts';

/** An empty value turns these off, and often means that an environment variable was missing. */
const PROTECTIONS = [
  'cacert',
  'cert-file',
  'trusted-ca-file',
  'client-crl-file',
  'listen-cipher-suites',
  'tls-min-version',
  'namespace',
];

function warn(name: string, because: string, log: LogSink): void {
  log.log('warn', 'the flag has no effect', { flag: `--${name}`, because });
}

/** Warns of those of the flags that have a value on the command line. */
export function noteIgnored(
  settings: Settings,
  names: readonly string[],
  because: string,
  log: LogSink,
): void {
  for (const name of names) if (settings.given.has(name) && !settings.isEmpty(name)) warn(name, because, log);
}

export function noteEmptyProtections(settings: Settings, log: LogSink): void {
  for (const name of PROTECTIONS)
    if (settings.given.has(name) && settings.isEmpty(name)) warn(name, 'it is empty', log);
}
