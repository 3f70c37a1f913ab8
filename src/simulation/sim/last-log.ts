const LOG_LINES_SHOWN = 60;

/** Merges the last log lines of all hosts by the time at the start of each line. */
export function lastLogOf(hosts: readonly { readonly log: readonly string[] }[]): string[] {
  const lines = hosts.flatMap((host) => host.log);
  return lines.sort((a, b) => Number.parseFloat(a) - Number.parseFloat(b)).slice(-LOG_LINES_SHOWN);
}
