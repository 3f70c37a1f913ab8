/** The file that `--cluster-file` names for both tools. Only a flag or a variable names it, because it makes a command act as root. */
import type { Arguments } from '../../base/flags/arguments.ts';
import {
  type ClusterFile,
  ClusterFileError,
  readToolFile,
  type ToolFile,
} from '../../host/cluster-file/index.ts';
import type { Environment } from '../../host/node/backup/location.ts';
import { CommandError } from './command-error.ts';

/** By path. Standard input can be read only once. */
const files = new Map<string, ToolFile>();

/** Empty if none is named. Throws CommandError. */
export function toolFileOf(given: Arguments, environment: Environment = {}): ToolFile {
  const path = given.isGiven('cluster-file')
    ? given.text('cluster-file')
    : environment['QUOINCTL_CLUSTER_FILE'] || undefined;
  if (path === undefined) return {};
  try {
    return files.getOrInsertComputed(path, readToolFile);
  } catch (error) {
    throw error instanceof ClusterFileError ? new CommandError(error.message, 128) : error;
  }
}

/** Returns the file with the secret. `purpose` begins the error if the flag names none. Throws CommandError. */
export function clusterFileFor(purpose: string, given: Arguments): ClusterFile {
  const { cluster } = toolFileOf(given);
  if (cluster !== undefined) return cluster;
  throw new CommandError(
    `${purpose} needs the secret, which no member hands out. Name the cluster.quoin of a host with --cluster-file`,
    128,
  );
}
