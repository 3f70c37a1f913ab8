/** The references of `quoinctl` and `quoinutl`, made from their help, for `npm run reference`. */
import { CATALOG as CTL_COMMANDS } from '../src/programs/ctl/catalog.ts';
import { commandHelp, overview as ctlOverview, globalHelp } from '../src/programs/ctl/help.ts';
import { CATALOG as UTL_COMMANDS } from '../src/programs/utl/catalog.ts';
import { usageOf, overview as utlOverview } from '../src/programs/utl/help.ts';
import { GENERATED } from './reference-pages.ts';

const block = (text: string): string => `\`\`\`text\n${text.trim()}\n\`\`\``;

interface Entry {
  readonly name: string;
  readonly summary: string;
  readonly usage: string;
}

/** A table of contents and a section for each command, both in the groups and the order of the overview. */
function sectionsOf(overview: string, entries: readonly Entry[]): string[] {
  const groups = overview
    .split('\n\n')
    .map((part) => {
      const [heading, ...lines] = part.split('\n');
      const names = lines.map((line) => line.trim().split('  ')[0]);
      const listed = names.flatMap((name) => entries.filter((entry) => entry.name === name));
      return { heading: heading!.slice(0, -1), listed };
    })
    .filter(({ listed }) => listed.length > 0);
  if (groups.flatMap(({ listed }) => listed).length !== entries.length)
    throw new Error('the overview does not list each command once');
  const link = ({ name }: Entry): string => `[${name}](#${name.replaceAll(' ', '-')})`;
  const rows = groups.map(({ heading, listed }) => `| ${heading} | ${listed.map(link).join(', ')} |`);
  return [
    ['| Topic | Commands |', '| --- | --- |', ...rows].join('\n'),
    ...groups.flatMap(({ heading, listed }) => [
      `## ${heading}`,
      ...listed.flatMap(({ name, summary, usage }) => [`### ${name}`, `${summary}.`, block(usage)]),
    ]),
  ];
}

export async function quoinctlPage(): Promise<string> {
  const entries = CTL_COMMANDS.map(async (listed) => ({
    name: listed.path.join(' '),
    summary: listed.summary,
    // The first paragraph is the summary, and the last one is a hint.
    usage: commandHelp('quoinctl', listed, await listed.load())
      .split('\n\n')
      .slice(1, -1)
      .join('\n\n'),
  }));
  return `${[
    '# quoinctl',
    '`quoinctl` is the command-line client for Quoin and etcd. It accepts the commands of `etcdctl`, and has some more.\n' +
      '[The quick start](../tutorials/quick-start.md) shows the common ones with their output.',
    'It connects to `127.0.0.1:2379` unless you pass `--endpoints`. Each of the [global options](#global-options) can also be an environment\n' +
      'variable, such as `ETCDCTL_ENDPOINTS` or `QUOINCTL_ENDPOINTS`, of which the second takes precedence. It is an error to give both the\n' +
      'option and its environment variable. An invalid value is an error too if the variable chooses the endpoints, the transport or the\n' +
      'identity. Any other invalid variable is ignored with a warning.',
    'The `endpoint` commands and `defrag` also take URLs, or `HOST:PORT`, as arguments. These add to `--endpoints`, and replace the endpoints\n' +
      'of an environment variable, a cluster file or the default.',
    GENERATED,
    ...sectionsOf(ctlOverview('quoinctl', CTL_COMMANDS, []), await Promise.all(entries)),
    '## Global options',
    block(globalHelp()),
  ].join('\n\n')}\n`;
}

export async function quoinutlPage(): Promise<string> {
  const usages = await Promise.all(
    UTL_COMMANDS.map(async (listed) =>
      usageOf(listed, await listed.load(), 'quoinutl').split('Global Flags:\n'),
    ),
  );
  const entries = UTL_COMMANDS.map(({ path, summary }, i) => ({
    name: path.join(' '),
    summary,
    usage: usages[i]![0]!,
  }));
  return `${[
    '# quoinutl',
    '`quoinutl` works on snapshot files, backups, and the data directory of a stopped member. It does not connect to a cluster. It accepts the\n' +
      'commands of `etcdutl`, and has some more.',
    GENERATED,
    ...sectionsOf(utlOverview(UTL_COMMANDS, [], 'quoinutl'), entries),
    '## Global options',
    block(`Flags:\n${usages[0]![1]}`),
  ].join('\n\n')}\n`;
}
