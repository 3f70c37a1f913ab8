/**
 * `npm run bench:backup-week -- [--days N] [--latency MS]`: the requests and the time that the commands need for an
 * archive of one write a second, in a bucket with a delay for each request.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { withWorkspace } from '../src/host/node/backup/workspace.js';
import { FakeBucket, TEST_CREDENTIALS } from '../tests/features/backup/fake-bucket.js';
import { Generator } from '../tests/features/backup/generator.js';
import type { MemoryStore } from '../tests/features/backup/memory-store.js';
import { bytes, clientOf, succeeds } from '../tests/features/backup/support.js';
import { MemberProcess, tempDir } from '../tests/support/harness/index.js';
import { formatColumns } from './samples.js';

const { values } = parseArgs({
  options: { days: { type: 'string', default: '7' }, latency: { type: 'string', default: '25' } },
});

/** The archive ends just before a base is due, which is the worst case. */
const WRITES = Math.round(Number(values.days) * 86_400) - 1;
const START = Date.now() - 1000 * WRITES;
const PAGE_KEYS = 1000;

/** The fake bucket's own listing sorts all names for each request. */
function serve(bucket: FakeBucket, store: MemoryStore): void {
  const own = (key: string | null): string => (key ?? '').slice('archive/'.length);
  bucket.rule = ({ kind, key, query }) => {
    const body = store.objects.get(own(key));
    if (kind !== 'LIST') return body && { status: 200, body: Buffer.from(body) };
    const after = own(query.get('continuation-token') ?? query.get('start-after'));
    const count = Number(query.get('max-keys') ?? PAGE_KEYS);
    const names = store.page(own(query.get('prefix')), after, count + 1);
    const page = names.slice(0, count);
    const entries = page.map(
      (name) =>
        `<Contents><Key>archive/${name}</Key><Size>${store.objects.get(name)!.length}</Size></Contents>`,
    );
    const more = `<IsTruncated>${names.length > count}</IsTruncated><NextContinuationToken>archive/${page.at(-1)}</NextContinuationToken>`;
    return { status: 200, body: `<ListBucketResult>${more}${entries.join('')}</ListBucketResult>` };
  };
}

// `history` needs a running cluster with the archive's ID.
const member = await MemberProcess.launch('quoin');
const client = clientOf([member]);
const { clusterId } = (await client.rpc.kv.range({ key: bytes('count') })).header!;
client.close();
const store = await withWorkspace(async (workspace) => {
  const generator = await Generator.open(workspace, START, clusterId.toString(16));
  await generator.run(WRITES);
  await generator.close();
  return generator.store;
});
const bucket = await FakeBucket.open();
bucket.latencyMs = Number(values.latency);
serve(bucket, store);

const rows = [['command', 'requests', 'seconds']];
async function measure(
  label: string,
  expected: RegExp,
  program: 'quoinctl' | 'quoinutl',
  args: string[],
): Promise<void> {
  const [requests, began] = [bucket.requests, performance.now()];
  const output = await succeeds(program, [...args, `--from=${bucket.url}`], { env: TEST_CREDENTIALS });
  rows.push([label, String(bucket.requests - requests), ((performance.now() - began) / 1000).toFixed(1)]);
  if (!expected.test(output)) throw new Error(`${label} has printed:\n${output}`);
}

const timeAfter = (write: number): string => new Date(START + 1000 * write + 500).toISOString();
const restore = (): string[] => ['restore', `--data-dir=${join(tempDir('restored'), 'data')}`];
await measure('restore', new RegExp(`revision ${WRITES + 1} `), 'quoinutl', restore());
for (const write of [1, Math.floor(WRITES / 3), Math.floor(WRITES / 2), WRITES - 1100, WRITES - 1]) {
  const args = [...restore(), `--to-time=${timeAfter(write)}`];
  await measure(`restore --to-time, second ${write}`, new RegExp(`revision ${write + 1} `), 'quoinutl', args);
}
const since = ['history', 'count', `--since=${timeAfter(WRITES - 300)}`, `--endpoints=${member.endpoint}`];
await measure('history --since, the last 5 minutes', /^(.* put .*\n){300}$/, 'quoinctl', since);
await measure('backup list', new RegExp(`to revision ${WRITES + 1} `), 'quoinutl', ['backup', 'list']);
console.log(`${store.objects.size} objects, ${bucket.latencyMs} ms for each request\n${formatColumns(rows)}`);
bucket.close();
await member.stop();
