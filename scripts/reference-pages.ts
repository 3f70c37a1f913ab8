/** The references of the server's flags and metrics, for `npm run reference`. */

import type { FlagSpec } from '../src/base/flags/go-flags.ts';
import { groupItems } from '../src/base/flags/help-groups.ts';
import { SERVER_FLAGS } from '../src/host/config/flags/server-flags.ts';
import { writeAuditMetrics } from '../src/host/embed/audit.ts';
import { writeBackupMetrics } from '../src/host/embed/backup/member-backup.ts';
import { writeStandbyMetrics } from '../src/host/embed/backup/standby-server.ts';
import {
  CallMetrics,
  writeAnonymousMemoryMetrics,
  writeBuildInfo,
  writeConditionMetrics,
  writeHostMetrics,
  writeMemberMetrics,
} from '../src/member/api/index.ts';
import { Exposition, type Labels } from '../src/member/api/metrics/exposition.ts';
import type { Condition } from '../src/member/lifecycle/index.ts';
import { FLAG_GROUPS } from '../src/programs/cmd/server-help.ts';
import { RPC_METHODS } from '../src/rpc/wire/index.ts';

export const GENERATED = 'This page is generated from the source by `npm run reference`.';
const OWN_MARK = ' Quoin only.';

const code = (text: string): string => (text === '' ? '' : `\`${text}\``);
const prose = (text: string): string => text.replace(/[*|<$]/g, '\\$&').replace(/--[a-z][\w=-]*\w/g, code);

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function flagTable(specs: readonly FlagSpec[]): string {
  const rows = specs.map((spec) => [
    code(`--${spec.name}`),
    spec.kind,
    code(String(spec.default)),
    prose(spec.usage.replace(OWN_MARK, '')),
  ]);
  return table(['Flag', 'Type', 'Default', 'Meaning'], rows);
}

export function flagsPage(): string {
  const all = [...SERVER_FLAGS.values()].filter(({ status }) => status !== 'legacy');
  const working = all.filter(({ status }) => status !== 'accepted');
  const sections = (isOwn: boolean): string[] =>
    groupItems(
      FLAG_GROUPS,
      working.filter(({ usage }) => usage.endsWith(OWN_MARK) === isOwn),
      ({ name }) => name,
    ).flatMap(({ heading, taken }) => [`### ${heading}`, flagTable(taken)]);
  const ignored = all.filter(({ status }) => status === 'accepted');
  return `${[
    '# Server flags',
    GENERATED,
    'Each flag can also be an environment variable or a key of the configuration file. For example, `--data-dir` is `ETCD_DATA_DIR`,\n' +
      '`QUOIN_DATA_DIR` or `data-dir`. [Configure a member](../guides/configure.md) has the rules, and [Start a cluster](../guides/cluster.md)\n' +
      'explains the flags that you need first. For the flags of the proxies, use `--help`.',
    "## Quoin's own flags",
    'etcd does not know these, so remove them before you migrate back to it.',
    ...sections(true),
    "## etcd's flags",
    ...sections(false),
    '### Accepted, but without effect',
    table(
      ['Flag', 'Reason'],
      ignored.map(({ name, usage }) => [code(`--${name}`), prose(usage)]),
    ),
  ].join('\n\n')}\n`;
}

/**
 * Stands for every part of a member: each property and each result is itself, it counts as 1, and it is a list that is not
 * empty. The writers therefore also report the metrics that a real member has only after some event.
 */
const ANYTHING = new Proxy(() => {}, {
  apply: () => ANYTHING,
  get(_, key): unknown {
    if (key === Symbol.toPrimitive) return () => 1;
    const list = [ANYTHING, ANYTHING];
    if (key === Symbol.iterator) return () => list.values();
    if (key === 'map')
      return (change: (item: unknown) => unknown) =>
        Object.assign(list.map(change), { filter: () => ANYTHING });
    return ANYTHING;
  },
}) as never;

/** Records what is written instead of printing it. */
class Catalogue extends Exposition {
  readonly rows = new Map<string, readonly string[]>();

  override series(
    name: string,
    type: string,
    help: string,
    samples: Iterable<readonly [Labels, unknown]>,
  ): void {
    const [first] = samples;
    if (first === undefined) throw new Error(`${name} has no sample, so its labels are unknown`);
    this.rows.set(name, [code(name), type, Object.keys(first[0]).map(code).join(', '), prose(help)]);
  }

  override countersBy(...[name, help, label, , samples]: Parameters<Exposition['countersBy']>): void {
    this.series(
      name,
      'counter',
      help,
      Array.from(samples, ([labels]) => [{ [label]: '', ...labels }, 0]),
    );
  }

  override histograms(name: string, help: string, samples: Iterable<readonly [Labels, unknown]>): void {
    this.series(name, 'histogram', help, samples);
  }
}

const CONDITION: Condition = {
  ...{ name: 'a', phase: 'serving', reason: '', isForced: false, recoveries: 0, conflicts: [] },
  ...{ clusterId: '1', memberId: '1', history: '1', wanted: ['a=http://a'], copies: { count: 0, bytes: 0 } },
};

export function metricsPage(): string {
  const out = new Catalogue();
  const calls = new CallMetrics(
    ANYTHING,
    RPC_METHODS.map(({ path }) => path),
  );
  writeMemberMetrics(out, Object.create(ANYTHING, { calls: { value: calls } }));
  writeConditionMetrics(out, CONDITION, ANYTHING);
  writeBuildInfo(out);
  writeHostMetrics(out, ANYTHING);
  writeAnonymousMemoryMetrics(out, ANYTHING);
  writeAuditMetrics(out, ANYTHING, ANYTHING);
  writeBackupMetrics(out, ANYTHING, ANYTHING);
  writeStandbyMetrics(out, ANYTHING);
  const names = [...out.rows.keys()].sort();
  const section = (pattern: RegExp): string =>
    table(
      ['Metric', 'Type', 'Labels', 'Meaning'],
      names.filter((name) => pattern.test(name)).map((name) => out.rows.get(name)!),
    );
  return `${[
    '# Metrics',
    GENERATED,
    'A member serves these at `/metrics`. [Monitor a cluster](../guides/monitor.md) says which to watch first.\n' +
      'A metric with labels appears when it first has a value. A member that waits or repairs reports only its release, its condition,\n' +
      'its disks and its certificates.',
    "## Quoin's own metrics",
    section(/^quoin_(?!backup_|standby_)/),
    '### Backup and standby',
    'These need `--backup-url` or `--standby`. A standby reports only its own, its release, its disks and its certificates.',
    section(/^quoin_(backup|standby)_/),
    "## etcd's metrics",
    '[Metrics and log](compatibility.md#metrics-and-log) lists the differences.',
    section(/^(?!quoin_)/),
    '## The process',
    "Members and standbys also have the usual metrics of Prometheus' client libraries: `process_*`, `os_fd_*`, `promhttp_*`, and\n" +
      "`nodejs_*` in place of etcd's `go_*`.",
  ].join('\n\n')}\n`;
}
