/** The cluster file of both tools. Only a flag or a variable names it, because it makes a command act as root. */
import type { Arguments } from '../../base/flags/arguments.ts';
import { type ClusterFile, ClusterFileError, readClusterFile } from '../../host/cluster-file/index.ts';
import type { Environment } from '../../host/node/backup/location.ts';
import { CommandError } from './command-error.ts';

/** By path. Standard input can be read only once. */
const files = new Map<string, ClusterFile>();

/** Undefined if none is named. Throws CommandError. */
export function clusterFileOf(given: Arguments, environment: Environment): ClusterFile | undefined {
  const path = given.isGiven('cluster-file')
    ? given.text('cluster-file')
    : environment['QUOINCTL_CLUSTER_FILE'] || undefined;
  if (path === undefined) return undefined;
  try {
    if (!files.has(path)) files.set(path, readClusterFile(path));
    return files.get(path);
  } catch (error) {
    throw error instanceof ClusterFileError ? new CommandError(error.message, 128) : error;
  }
}
