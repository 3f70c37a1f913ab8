/** Endpoints of different clusters in one list. */
import { shellWord } from '../../../base/stdx/index.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';

export function checkClusters({ endpoints }: Facts): Finding[] {
  const clusters = new Map<string, string[]>();
  for (const { endpoint, status } of endpoints) {
    if (status?.header === undefined) continue;
    const id = status.header.clusterId.toString(16);
    clusters.set(id, [...(clusters.get(id) ?? []), endpoint]);
  }
  if (clusters.size < 2) return [];
  const shown = [...clusters].map(([id, members]) => `${members.join(', ')} (cluster ${id})`);
  return [
    {
      severity: 'error',
      code: 'several-clusters',
      subjects: [...clusters.values()].flat(),
      problem: `the endpoints belong to ${clusters.size} clusters: ${shown.join('; ')}`,
      reason: 'Each request goes to only one cluster, so a read may not see an earlier write.',
      remedy: 'Use the endpoints of only one cluster. These commands list them:',
      commands: [...clusters.values()].map(([first]) => `member list --endpoints=${shellWord(first!)}`),
    },
  ];
}
