/** Logs etcd's startup lines, with the effective configuration. */

import { availableParallelism, cpus } from 'node:os';
import type { LogSink } from '../../base/platform/index.ts';
import { limitFields } from '../../member/server/index.ts';
import { API_VERSION, QUOIN_VERSION } from '../../rpc/wire/index.ts';
import type { DataDir } from '../../store/storage/index.ts';
import { shownCommandLine } from '../config/secrets.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { whyCacheIsUnknown } from '../node/lmdb/mapping-calls.ts';
import { readMemory } from '../node/runtime/memory-limit.ts';

function urlFields(config: ServerConfig): Readonly<Record<string, unknown>> {
  const texts = (urls: readonly { readonly text: string }[]): string[] => urls.map(({ text }) => text);
  return {
    'initial-advertise-peer-urls': config.advertisePeerUrls,
    'listen-peer-urls': texts(config.listenPeerUrls),
    'advertise-client-urls': config.advertiseClientUrls,
    'listen-client-urls': texts(config.listenClientUrls),
    'listen-client-http-urls': texts(config.listenClientHttpUrls),
    'listen-metrics-urls': texts(config.listenMetricsUrls),
  };
}

function initialClusterText({ initialCluster }: ServerConfig): string {
  return [...initialCluster].flatMap(([name, urls]) => urls.map((url) => `${name}=${url}`)).join(',');
}

/**
 * `isInitialized` is true if the directories already hold a member, so that the initial cluster settings are ignored.
 */
export function noteStart(
  config: ServerConfig,
  folders: DataDir,
  isInitialized: boolean,
  log: LogSink,
): void {
  log.log('info', 'Running: ', { args: shownCommandLine(process.argv.slice(1)) });
  log.log('info', 'starting an etcd server', {
    'etcd-version': API_VERSION,
    'quoin-version': QUOIN_VERSION,
    'node-version': process.version,
    'node-os': process.platform,
    'node-arch': process.arch,
    'max-cpu-set': availableParallelism(),
    'max-cpu-available': cpus().length,
    'member-initialized': isInitialized,
    ...config.settings,
    'data-dir': folders.path,
    'wal-dir': folders.walDir,
    ...urlFields(config),
    'initial-cluster': initialClusterText(config),
  });
  log.log('info', 'planned the memory', limitFields(readMemory(config.memoryLimitBytes)));
}

export function noteUnknownCache(log: LogSink): void {
  const reason = whyCacheIsUnknown();
  if (reason === undefined) return;
  log.log('warn', 'this member cannot tell which pages of the database are cached', {
    reason,
    effect: 'while a read waits for the disk, the member serves nobody',
    remedy: 'run it on Linux, and allow the system call mincore, in a systemd unit with SystemCallFilter',
  });
}

export function noteServing(config: ServerConfig, memberId: bigint, log: LogSink): void {
  log.log('info', 'now serving peer/client/metrics', { 'local-member-id': memberId, ...urlFields(config) });
}

/** Returns the fields of the shutdown log lines. */
export function closingFields(config: ServerConfig, folders: DataDir): Readonly<Record<string, unknown>> {
  return {
    name: config.name,
    'data-dir': folders.path,
    'advertise-peer-urls': config.advertisePeerUrls,
    'advertise-client-urls': config.advertiseClientUrls,
  };
}
