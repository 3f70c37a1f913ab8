/** Manual pages and shell completion, made from the programs' own help. */
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { serverHelp } from '../../src/programs/cmd/server-help.ts';
import { CATALOG as CTL_COMMANDS } from '../../src/programs/ctl/catalog.ts';
import { commandHelp, globalHelp } from '../../src/programs/ctl/help.ts';
import { CATALOG as UTL_COMMANDS } from '../../src/programs/utl/catalog.ts';
import { usageOf } from '../../src/programs/utl/help.ts';
import { QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import { PROGRAMS } from './payload.ts';
import { BUILD_DATE, REPOSITORY, run } from './tools.ts';

/** Contents by their paths below a folder such as /usr/share. */
export type SharedFiles = ReadonlyMap<string, string | Buffer>;

const COMPLETIONS = {
  bash: 'bash-completion/completions/NAME',
  zsh: 'zsh/vendor-completions/_NAME',
  fish: 'fish/vendor_completions.d/NAME.fish',
};

const SERVER_FILES = `  /etc/default/quoin  The settings of quoin.service.
  /etc/quoin  The settings, the cluster file and the CA certificate that init and join write.
  /var/lib/quoin  The data of the service.
  /usr/share/doc/quoin  The manual, and a sample configuration.`;

const output = (program: string, ...words: string[]): string =>
  run(process.execPath, [join(REPOSITORY, 'bin', program), ...words]);

function escaped(text: string): string {
  const special: Record<string, string> = { '\\': '\\e', '-': '\\-', "'": '\\(aq', '`': '\\(ga' };
  const code = (character: string): string =>
    character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  return `\\&${text.replace(/[\\'`-]|[^ -~]/g, (character) => special[character] ?? `\\[u${code(character)}]`)}`;
}

/** Help has a term and its description in two columns, or the description on the next line. */
function roffOf(help: string): string {
  const lines = help.replace(/^( {2}-.*)\n {8}(?=[^\s-])/gm, '$1  ').split('\n');
  const roff = lines.map((line) => {
    const [, term, description] = /^ +(\S.*?) {2,}(\S.*)$/.exec(line) ?? [];
    if (term !== undefined) return `.TP\n\\fB${escaped(term)}\\fR\n${escaped(description!)}`;
    if (line === '') return '.PP';
    return line.startsWith(' ') ? `.RS\n${escaped(line.trim())}\n.RE` : `${escaped(line)}\n.br`;
  });
  return roff.join('\n');
}

function pageOf(name: string, summary: string, sections: Record<string, string>): string {
  const others = PROGRAMS.filter((other) => other !== name).map((other) => `\\fB${escaped(other)}\\fR(1)`);
  return [
    `.TH ${name.toUpperCase()} 1 ${BUILD_DATE.toISOString().slice(0, 10)} "Quoin ${QUOIN_VERSION}"`,
    '.nh\n.ad l',
    `.SH NAME\n${name} \\- ${summary}`,
    ...Object.entries(sections).map(([title, roff]) => `.SH ${title}\n${roff}`),
    `.SH SEE ALSO\n${others.join(', ')}\n`,
  ].join('\n');
}

async function pages(): Promise<Record<string, string>> {
  const section = (path: readonly string[], help: string): string => `.SS ${path.join(' ')}\n${roffOf(help)}`;
  const ctl = CTL_COMMANDS.map(async (listed) =>
    section(listed.path, commandHelp('quoinctl', listed, await listed.load()).replace(/\n\n.*$/, '')),
  );
  const utl = UTL_COMMANDS.map(async (listed) => {
    const usage = usageOf(listed, await listed.load(), 'quoinutl').replace(/\n\nGlobal Flags:.*/s, '');
    return section(listed.path, `${listed.summary}.\n\n${usage}`);
  });
  const overview = (program: string): string => roffOf(output(program, '--help'));
  return {
    quoin: pageOf('quoin', 'distributed key-value store that can replace etcd', {
      DESCRIPTION: roffOf(serverHelp()),
      COMMANDS: ['init', 'join', 'rotate']
        .map((name) => section([name], output('quoin', name, '--help')))
        .join('\n'),
      FILES: roffOf(SERVER_FILES),
    }),
    quoinctl: pageOf('quoinctl', 'command-line client for Quoin and etcd', {
      DESCRIPTION: overview('quoinctl'),
      OPTIONS: roffOf(globalHelp()),
      COMMANDS: (await Promise.all(ctl)).join('\n'),
    }),
    quoinutl: pageOf('quoinutl', 'work with the data directories, snapshots and backups of Quoin', {
      DESCRIPTION: overview('quoinutl'),
      COMMANDS: (await Promise.all(utl)).join('\n'),
    }),
    'quoin-bench': pageOf('quoin-bench', 'load generator for Quoin and etcd', {
      DESCRIPTION: overview('quoin-bench'),
    }),
  };
}

export async function manualsAndCompletions(): Promise<SharedFiles> {
  const files = new Map<string, string | Buffer>();
  for (const [name, page] of Object.entries(await pages()))
    files.set(`man/man1/${name}.1.gz`, gzipSync(page, { level: 9 }));
  for (const program of ['quoinctl', 'quoinutl']) {
    for (const [shell, path] of Object.entries(COMPLETIONS))
      files.set(path.replace('NAME', program), output(program, 'completion', shell));
  }
  return files;
}
