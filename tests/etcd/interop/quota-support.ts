/** What the sweeps of the quota share. */
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import { httpGet, type MemberProcess, metricSum, parseMetrics } from '../../support/harness/index.ts';

/** Small values age worst. A pair of 1,970 bytes takes one page in bbolt and two in lmdb, and a pair of 4,200 three and four. */
const SHORT = [300, 1970, 4200];
const EVEN = Array.from({ length: 25 }, (_, i) => Math.round(100 * 10 ** (i / 6)));
/** Around the sizes at which a record stops sharing a page, or needs another one. */
const EDGES = [620, 930, 1290, 1930, 1960, 1969, 1971, 1972, 1973, 3000, 3990, 4030, 6000, 8200];

/** The sizes of values to play. `more` are played unless the variable lists the sizes. */
export function wantedSizes(more: readonly number[] = []): number[] {
  const wanted = process.env['QUOIN_QUOTA_SWEEP'];
  if (wanted !== undefined && wanted !== 'all') return wanted.split(',').map(Number);
  const sizes = new Set([...SHORT, ...more, ...(wanted === 'all' ? [...EVEN, ...EDGES] : [])]);
  return [...sizes].sort((a, b) => a - b);
}

export async function metric(member: MemberProcess, name: string): Promise<number> {
  return metricSum(parseMetrics((await httpGet(`${member.clientUrl}/metrics`)).body), name);
}

export async function withClient<T>(
  member: MemberProcess,
  use: (client: TestClient) => Promise<T>,
): Promise<T> {
  await member.start();
  const client = connect(member.endpoint);
  try {
    return await use(client);
  } finally {
    client.close();
    await member.stop();
  }
}
