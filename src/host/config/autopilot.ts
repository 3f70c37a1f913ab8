/** The flags of the autopilot: which members the cluster should have. */
import { readFileSync } from 'node:fs';
import { areSameUrls, canonicalUrl, fileText, NOT_TEXT } from '../../base/stdx/index.ts';
import { ConfigError } from './config-error.ts';
import type { ConfigFile } from './config-file.ts';
import { type Endpoints, parseInitialCluster } from './endpoints.ts';
import type { ResolvedFlags } from './resolved-flags.ts';
import { parseMemberUrl } from './urls.ts';

export interface AutopilotConfig {
  /** The possible members in order, with their sorted peer URLs. */
  readonly candidates: ReadonlyMap<string, readonly string[]>;
  /** How many of the candidates are desired members when this member starts. Undefined means all of them. */
  readonly size: number | undefined;
  /** The file that has the size from then on, or '' for none. */
  readonly sizeFile: string;
  /** The configuration file, if the list comes from there. `parse` throws unless its content has a valid list for this member. */
  readonly listFile?: { readonly path: string; parse(bytes: Uint8Array): AutopilotConfig['candidates'] };
}

/** The most members under a DNS name. More than seven voters only slow a cluster down. */
const DNS_SIZE_MAX = 15;

function refuse(message: string): never {
  throw new ConfigError(message, 1);
}

/** Throws if the file cannot be read or holds anything but a size from 1 to `sizeMax`. */
export function readSizeFile(path: string, sizeMax: number): number {
  const text = fileText(readFileSync(path))?.trim();
  if (text === undefined) throw new Error(`${path} ${NOT_TEXT}`);
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= sizeMax) return Number(text);
  throw new Error(
    `${path} must hold a number from 1 to ${sizeMax}, not ${JSON.stringify(text.slice(0, 20))}`,
  );
}

/** The members are named like the pods of a StatefulSet, and differ from this one only in their numbers. */
function candidatesUnder(domain: string, name: string, ownUrl: string): Map<string, string[]> {
  const [, prefix, number] = /^(.+-)(0|[1-9]\d*)$/.exec(name) ?? [];
  if (prefix === undefined || Number(number) >= DNS_SIZE_MAX) {
    refuse(
      `--autopilot-dns needs a --name from NAME-0 to NAME-${DNS_SIZE_MAX - 1} (set to ${JSON.stringify(name)})`,
    );
  }
  const { scheme, port } = parseMemberUrl(ownUrl);
  const names = Array.from({ length: DNS_SIZE_MAX }, (_, i) => `${prefix}${i}`);
  return new Map(names.map((each) => [each, [`${scheme}://${each}.${domain}:${port}`]]));
}

function candidatesOf(flags: ResolvedFlags, endpoints: Endpoints): AutopilotConfig['candidates'] {
  const name = flags.value('name') as string;
  const domain = flags.value('autopilot-dns') as string;
  const own = [...endpoints.advertisePeerUrls].sort();
  if (domain !== '' && flags.value('initial-cluster') !== '') {
    refuse('--autopilot-dns and --initial-cluster cannot both be set');
  }
  const listed = domain === '' ? endpoints.initialCluster : candidatesUnder(domain, name, own[0]!);
  const candidates = new Map([...listed].map(([each, urls]) => [each, [...urls].sort()]));
  const urls = [...candidates.values()].flat();
  if (new Set(urls.map(canonicalUrl)).size < urls.length) refuse('--initial-cluster has a duplicate URL');
  const expected = candidates.get(name) ?? own;
  if (!areSameUrls(expected, own)) {
    refuse(
      `with --autopilot, --initial-advertise-peer-urls must be ${expected.join()} (set to ${own.join()})`,
    );
  }
  return candidates;
}

/** Returns the list in a changed configuration file. Everything else stays as the member has read it at its start. */
export function changedCandidates(
  started: ResolvedFlags,
  endpoints: Endpoints,
  values: ConfigFile['values'],
): AutopilotConfig['candidates'] {
  const text = String(values.get('initial-cluster') ?? '');
  if (text === '') refuse('it has no initial-cluster');
  const other = ['name', 'initial-cluster-token'].find(
    (key) => values.has(key) && values.get(key) !== started.value(key),
  );
  if (other !== undefined) refuse(`it has another ${other}, so it is not for this member`);
  return candidatesOf(started, { ...endpoints, initialCluster: parseInitialCluster(text) });
}

/** Undefined if the autopilot is off. Throws {@link ConfigError}. */
export function readAutopilot(
  flags: ResolvedFlags,
  endpoints: Endpoints,
  hasClusterFile = false,
): AutopilotConfig | undefined {
  // Without the autopilot, a member that has lost its disk would found a second cluster.
  if (hasClusterFile && flags.isSet('autopilot') && flags.value('autopilot') !== true)
    refuse('--cluster-file needs the autopilot. Remove the setting autopilot');
  const sizeFile = flags.value('autopilot-size-file') as string;
  if (flags.value('autopilot') !== true && !hasClusterFile) {
    const given = ['autopilot-dns', 'autopilot-size', 'autopilot-size-file'].find((name) =>
      flags.isSet(name),
    );
    return given === undefined ? undefined : refuse(`--${given} needs --autopilot`);
  }
  if (flags.value('discovery-srv') !== '' || flags.value('discovery-token') !== '') {
    refuse('--autopilot does not work with discovery: use --initial-cluster or --autopilot-dns');
  }
  const candidates = candidatesOf(flags, endpoints);
  if (flags.isSet('autopilot-size')) {
    const size = flags.value('autopilot-size') as number;
    if (sizeFile !== '') refuse('--autopilot-size and --autopilot-size-file cannot both be set');
    if (size < 1 || size > candidates.size) {
      refuse(`--autopilot-size must be from 1 to ${candidates.size} (set to ${size})`);
    }
    return { candidates, size, sizeFile };
  }
  if (sizeFile === '') {
    if (flags.value('autopilot-dns') === '') return { candidates, size: undefined, sizeFile };
    refuse('--autopilot-dns needs --autopilot-size or --autopilot-size-file');
  }
  try {
    return { candidates, size: readSizeFile(sizeFile, candidates.size), sizeFile };
  } catch (error) {
    refuse(`--autopilot-size-file: ${(error as Error).message}`);
  }
}
