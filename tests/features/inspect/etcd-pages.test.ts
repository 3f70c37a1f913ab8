/** The ways in which the inspector spares etcd must not change its results. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Inspector, UsageSum } from '../../../src/admin/inspect/index.ts';
import { decodeUtf8, encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import type { ChildrenResponse } from '../../../src/rpc/wire/index.ts';
import { MemberProcess, skipWithoutServer, sleep } from '../../support/harness/index.ts';

const KEYS = 24_000;

describe('the inspector on a large etcd', { skip: skipWithoutServer('etcd') }, () => {
  let member: MemberProcess;
  let client: ReturnType<typeof connect>;
  let inspector: Inspector;
  /** The keys that etcd has walked to count them. */
  let walked = 0;
  const remove = (from: string, to: string) =>
    client.rpc.kv.deleteRange({ key: encodeUtf8(from), rangeEnd: encodeUtf8(to) });
  before(async () => {
    member = await MemberProcess.launch('etcd');
    client = connect(member.endpoint);
    const { rpc } = client;
    for (let from = 0; from < KEYS; from += 120) {
      const put = (i: number) => ({
        requestPut: { key: encodeUtf8(`/${i % 3}/${i}`), value: encodeUtf8('v') },
      });
      await rpc.kv.txn({ success: Array.from({ length: 120 }, (_, i) => put(from + i)) });
    }
    const range: typeof rpc.kv.range = async (request) => {
      const response = await rpc.kv.range(request);
      walked += response.count;
      return response;
    };
    const { lease, auth, inspection } = rpc;
    const watch = () => rpc.watch();
    inspector = new Inspector({ rpc: { lease, auth, inspection, watch, kv: { ...rpc.kv, range } }, sleep });
  });
  after(async () => {
    await client.close();
    await member.kill9();
  });

  test('Usage counts every key once, in a few walks', async () => {
    const request = { prefix: encodeUtf8('/'), separator: encodeUtf8('/') };
    const sum = new UsageSum(10);
    let page = await inspector.usage(request);
    for (sum.add(page); page.next.length > 0; sum.add(page))
      page = await inspector.usage({ ...request, start: page.next, revision: page.revision });
    assert.deepEqual(
      sum.prefixes.map(({ keys }) => keys),
      [8000, 8000, 8000],
    );
    assert.ok(walked < 5 * KEYS, `${walked}`);
  });

  test('a page of Children that is requested again follows the changes without a walk', async () => {
    const summary = ({ children, total }: ChildrenResponse) => [
      total,
      children.map(({ key, keys, modRevision }) => `${decodeUtf8(key)} ${keys} ${modRevision}`),
    ];
    const requests = ['/', ''].map((each) => ({
      prefix: encodeUtf8('/'),
      separator: encodeUtf8(each),
      limit: 5,
    }));
    for (const request of requests) await inspector.children(request);
    const changes = [
      () => Promise.all(['/0/new', '/0/0', '/!', '/z/1'].map((key) => client.put(key, 'x'))),
      () => remove('/!', '/0/1002'),
      () => remove('/1/', '/10'),
    ];
    for (const change of changes) {
      await change();
      for (const request of requests) {
        walked = 0;
        const counted = await new Inspector({ rpc: client.rpc, sleep }).children(request);
        assert.deepEqual(summary(await inspector.children(request)), summary(counted));
        assert.ok(walked <= 1, `${walked}`);
      }
    }
  });

  test("the pages of one key's history reach across its deletion, down to the compaction", async () => {
    const key = encodeUtf8('/2/2');
    await client.put('/2/2', 'a');
    const { header } = await remove('/2/2', '/2/2\0');
    for (const value of ['b', 'c']) await client.put('/2/2', value);
    const history = async (): Promise<string[]> => {
      const found: string[] = [];
      for (let before = 0, isFirst = true; isFirst || before > 0; isFirst = false) {
        const page = await inspector.history({ key, before, valueBytes: 9, limit: 3 }, {}, 1);
        for (const { previous, current } of page.revisions.flatMap(({ changes }) => changes))
          found.push([previous, current].map((state) => state && decodeUtf8(state.value)).join('>'));
        before = page.next;
      }
      return found;
    };
    assert.deepEqual(await history(), ['b>c', '>b', 'a>', 'v>a', '>v']);
    await client.rpc.kv.compact({ revision: header!.revision + 2 });
    assert.deepEqual(await history(), ['>c']);
  });
});
