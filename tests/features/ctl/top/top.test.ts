/** `quoinctl top`: what it counts, how it fits into windows, and that it gives the terminal back. */
import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import type { WriteStream } from 'node:tty';
import { Metrics } from '../../../../src/admin/doctor/metrics/metrics.ts';
import { prefixOf } from '../../../../src/admin/inspect/index.ts';
import { runCtl } from '../../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../../src/programs/ctl/terminal.ts';
import { fit } from '../../../../src/programs/ctl/top/layout.ts';
import { ratesBetween } from '../../../../src/programs/ctl/top/rates.ts';
import type { Sample } from '../../../../src/programs/ctl/top/sample.ts';
import { Screen } from '../../../../src/programs/ctl/top/screen.ts';
import { frameJson, frameLines } from '../../../../src/programs/ctl/top/view.ts';
import { connect } from '../../../../src/programs/exports/client.ts';
import { startServer } from '../../../../src/programs/exports/server.ts';
import { freePort } from '../../../support/harness/index.ts';
import { ProxyProcess } from '../../proxy/proxy-process.ts';
import { factsOf, memberWith, metricsWith } from '../doctor/healthy.ts';
import { runQuoinctl } from '../runners.ts';

function sampleAt(seconds: number, puts: number, failed: number, startedAt = 1): Sample {
  const metrics = new Metrics(
    [
      `process_start_time_seconds ${startedAt}`,
      `grpc_server_handled_total{grpc_code="OK",grpc_method="Put"} ${puts}`,
      `grpc_server_handled_total{grpc_code="Unavailable",grpc_method="Put"} ${failed}`,
      `grpc_server_handled_total{grpc_code="OK",grpc_method="Status"} ${seconds}`,
      `etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} ${puts}`,
      `etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} ${puts}`,
      'etcd_debugging_mvcc_watcher_total 7',
    ].join('\n'),
  );
  return { ...factsOf([memberWith(1, { metrics })]), atMs: seconds * 1000, problem: '' };
}

test("rates cover the time between two samples, without top's own requests", () => {
  const { members, requests } = ratesBetween(sampleAt(10, 100, 0), sampleAt(11, 300, 5));
  assert.deepEqual(requests, [
    { kind: 'Put', perSecond: 205, failedPerSecond: 5, slowestSeconds: undefined },
  ]);
  assert.equal(members[0]!.watchers, 7);
  assert.ok(members[0]!.syncSeconds! <= 0.002);
});

test('a member that was started between two looks has no rates yet', () => {
  const { members, requests } = ratesBetween(sampleAt(10, 100, 0), sampleAt(11, 3, 0, 2));
  assert.deepEqual([members[0]!.requestsPerSecond, requests], [undefined, []]);
});

test('keys are grouped by the part before a slash or a number', () => {
  const keys = ['/registry/pods/default/web', 'app/users/1', 'app/x', 'user12', 'name', '/a', ''];
  assert.deepEqual(
    keys.map((key) => prefixOf(key, 2)),
    ['/registry/pods/', 'app/users/', 'app/', 'user', 'name', '/a', ''],
  );
});

test('every window has lines that fit, and the most important columns', () => {
  const sample = sampleAt(11, 300, 5);
  const busy = { prefixes: [{ prefix: 'with\u001b[2Jcontrols/', perSecond: 12 }], problem: '' };
  const frame = { sample, rates: ratesBetween(sampleAt(10, 100, 0), sample), busy, time: new Date() };
  for (const width of [1, 10, 20, 40, 80, 120, 300]) {
    const lines = fit(frameLines(frame, width), width, 12);
    assert.ok(lines.length <= 12);
    for (const line of lines) assert.ok(line.length <= width && !line.includes('\u001b'), line);
    if (width >= 20) assert.ok(lines.some((line) => line.startsWith('MEMBER  ROLE')));
  }
});

test('binary parts of keys make no prefixes, and a long prefix leaves room for its rate', () => {
  assert.equal(prefixOf('/load/a\u0001b/c', 2), '/load/');
  const sample = sampleAt(11, 300, 5);
  const busy = { prefixes: [{ prefix: 'x'.repeat(200), perSecond: 12 }], problem: '' };
  const lines = frameLines({ sample, rates: ratesBetween(sample, sample), busy, time: new Date() }, 80);
  assert.ok(lines.some((line) => /^x+… +~12/.test(line)));
});

test('a stalled disk and a broken link are shown above the members', () => {
  const stalled = memberWith(1, { metrics: metricsWith({ quoin_disk_wal_lag_seconds: 7 }) });
  const relayed = memberWith(2, { metrics: metricsWith({ 'quoin_network_peer_detour{To="3",Via="1"}': 1 }) });
  const sample = { ...factsOf([stalled, relayed, memberWith(3)]), atMs: 0, problem: '' };
  const frame = { sample, rates: ratesBetween(sample, sample), busy: undefined, time: new Date() };
  const [, stall, link] = frameLines(frame, 120);
  assert.match(stall!, /^!! a: .* for 7000 ms$/);
  assert.match(link!, /^!! b, c: the link between them is broken, so their messages go through a$/);
  const codes = JSON.parse(frameJson(frame)).findings.map(({ code }: { code: string }) => code);
  assert.deepEqual(codes, ['disk-stalled', 'link-broken']);
});

test('the terminal is given back as it was, once', () => {
  let shown = '';
  const output = Object.assign(new EventEmitter(), {
    columns: 20,
    rows: 2,
    write: (piece: string) => {
      shown += piece;
    },
  });
  const screen = new Screen(output as unknown as WriteStream, undefined, () => {});
  const listeners = process.listenerCount('exit');
  screen.open();
  screen.draw((width) => ['one', `${width} columns`, 'three']);
  const [end, rest] = ['\u001b[K', '\u001b[J'];
  assert.equal(shown, `\u001b[?1049h\u001b[?25l\u001b[Hone${end}\r\n20 columns${end}${rest}`);
  shown = '';
  output.columns = 9;
  output.emit('resize');
  assert.match(shown, /9 columns/);
  shown = '';
  screen.close();
  screen.close();
  assert.equal(shown, '\u001b[?25h\u001b[?1049l');
  assert.equal(process.listenerCount('exit'), listeners);
});

test('a look at a cluster that is written to', async () => {
  await using server = await startServer({ memory: true });
  await using client = connect(server.endpoints);
  const writing = setInterval(() => client.put('app/jobs/1', 'x').catch(() => {}), 5);
  const [output, errors] = [new PassThrough(), new PassThrough()];
  const shown = text(output);
  const argv = ['top', '--once', '--interval=3s', `--endpoints=${server.endpoints}`];
  const code = await runCtl(argv, new Terminal({ input: Readable.from([]), output, errors }, {}));
  clearInterval(writing);
  output.end();
  assert.equal(code, 0);
  const lines = await shown;
  assert.match(lines, /1 of 1 members respond {2}leader default/);
  assert.match(lines, /\nPut +\d/);
  assert.match(lines, /\napp\/jobs\/ +~\d/);
});

test('top works through a gRPC proxy, which lists only itself', async (t) => {
  await using server = await startServer({ memory: true });
  const port = await freePort();
  const flags = [`--endpoints=${server.endpoints}`, `--advertise-client-url=127.0.0.1:${port}`];
  const proxy = await ProxyProcess.launch('grpc-proxy', flags, { port });
  t.after(() => proxy.stop());
  const { stdout, stderr } = await runQuoinctl(['top', '--once', `--endpoints=${proxy.endpoint}`], {
    input: '',
    env: {},
  });
  assert.match(stdout, /1 of 1 members respond/, stderr);
});
