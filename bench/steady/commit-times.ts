/** The durations of the backend's commits, as etcd's alert `etcdHighCommitDurations` sees them. */
import { httpGet, parseMetrics } from '../../tests/support/harness/index.ts';

const NAME = 'etcd_disk_backend_commit_duration_seconds';

/** The number of commits up to each bound in milliseconds. */
export type CommitCounts = readonly (readonly [boundMs: number, count: number])[];

export async function readCommitCounts(clientUrl: string): Promise<CommitCounts> {
  const { samples } = parseMetrics((await httpGet(`${clientUrl}/metrics`)).body).get(NAME)!;
  return samples
    .filter(({ name }) => name === `${NAME}_bucket`)
    .map(({ labels, value }) => [1000 * Number(labels.get('le')!.replace('Inf', 'Infinity')), value]);
}

/** Interpolates within a bucket, as Prometheus does. */
export function commitP99Ms(before: CommitCounts, after: CommitCounts): number {
  const counts = after.map(([boundMs, count], i) => [boundMs, count - before[i]![1]] as const);
  const rank = 0.99 * counts.at(-1)![1];
  const at = counts.findIndex(([, count]) => count >= rank);
  const [[lowMs, below], [highMs, upTo]] = [counts[at - 1] ?? [0, 0], counts[at]!];
  return Number.isFinite(highMs) ? lowMs + ((highMs - lowMs) * (rank - below)) / (upTo - below) : lowMs;
}
