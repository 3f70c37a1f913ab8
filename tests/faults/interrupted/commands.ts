/** The commands that write files, and what each may leave when it is interrupted. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { succeeds } from '../../features/backup/support.ts';
import { type Source, served } from './source.ts';

/** `absent`: the command has not made its result, and nothing could be taken for it. */
export type Outcome = 'whole' | 'refused' | 'absent';

export interface Command {
  /** The program and its arguments. */
  readonly line: readonly string[];
  /** The data directory of the source that is copied to `data` first. */
  readonly given?: string;
  /** Throws if what is left is none of the outcomes. */
  judge(): Promise<Outcome>;
}

class Judges {
  readonly #source: Source;
  readonly #root: string;

  constructor(source: Source, root: string) {
    this.#source = source;
    this.#root = root;
  }

  /** A member serves every key, or refuses with this message. */
  async member(dataDir: string, refusal?: RegExp, flags?: Record<string, string>): Promise<Outcome> {
    const found = await served(dataDir, flags);
    if (found instanceof Error && refusal?.test(found.message)) return 'refused';
    assert.equal(found, this.#source.content);
    return 'whole';
  }

  /** The mark cannot come before the empty directories that hold it. */
  async newMember(dataDir: string, flags?: Record<string, string>): Promise<Outcome> {
    const names = existsSync(dataDir) ? readdirSync(dataDir, { recursive: true }) : [];
    if (names.every((name) => name === 'member' || name === 'member/wal')) return 'absent';
    return this.member(dataDir, /was interrupted: run it again/, flags);
  }

  async snapshot(path: string): Promise<Outcome> {
    if (!existsSync(path)) return 'absent';
    return this.member(`${this.#root}/judged`, undefined, { 'restore-from': path });
  }

  /** The data is in use or in a copy, and never split between them. */
  async setAside(dataDir: string): Promise<Outcome> {
    await succeeds('quoinutl', ['copies', 'set-aside', `--data-dir=${dataDir}`]);
    const copies = readdirSync(`${dataDir}/member/copies`);
    assert.equal(copies.length, 1);
    await succeeds('quoinutl', ['copies', 'restore', copies[0]!, `--data-dir=${dataDir}`]);
    return this.member(dataDir);
  }

  /** The data in use is untouched, and the copy is gone or can still be restored. */
  async deleted(dataDir: string): Promise<Outcome> {
    await this.member(dataDir);
    if (readdirSync(`${dataDir}/member/copies`).length === 0) return 'whole';
    const clone = `${this.#root}/judged`;
    cpSync(dataDir, clone, { recursive: true });
    await succeeds('quoinutl', ['copies', 'restore', this.#source.copy, `--data-dir=${clone}`]);
    await this.member(clone);
    rmSync(clone, { recursive: true });
    return 'absent';
  }
}

/** The commands write only below `root`. A server listens on the two `ports`. */
export function commandsOf(source: Source, root: string, ports: readonly number[]): Record<string, Command> {
  const judges = new Judges(source, root);
  const [data, out, wal] = [`${root}/data`, `${root}/out`, `${root}/wal`];
  const [saved, archive] = [`${source.folder}/saved.db`, `${source.folder}/archive`];
  const utl = (...args: string[]): string[] => ['quoinutl', ...args, `--data-dir=${data}`];
  const [isServed, isSaved] = [() => judges.member(data), () => judges.snapshot(out)];
  const server = (from: string): Command => ({
    line: [
      'quoin',
      `--data-dir=${data}`,
      `--restore-from=${from}`,
      `--listen-client-urls=http://127.0.0.1:${ports[0]}`,
      `--advertise-client-urls=http://127.0.0.1:${ports[0]}`,
      `--listen-peer-urls=http://127.0.0.1:${ports[1]}`,
    ],
    judge: () => judges.member(data, undefined, { 'restore-from': from }),
  });
  return {
    'snapshot restore': { line: utl('snapshot', 'restore', saved), judge: () => judges.newMember(data) },
    'snapshot restore --wal-dir': {
      line: utl('snapshot', 'restore', saved, `--wal-dir=${wal}`),
      judge: () => judges.newMember(data, { 'wal-dir': wal }),
    },
    restore: { line: utl('restore', `--from=${archive}`), judge: () => judges.newMember(data) },
    'restore --output': {
      line: ['quoinutl', 'restore', `--from=${archive}`, `--output=${out}`],
      judge: isSaved,
    },
    'snapshot save': {
      line: [
        'quoinctl',
        `--endpoints=${source.member.endpoint}`,
        '--dial-timeout=30s',
        'snapshot',
        'save',
        out,
      ],
      judge: isSaved,
    },
    export: { given: 'stopped', line: utl('export', out), judge: isSaved },
    salvage: { given: 'stopped', line: utl('salvage', out), judge: isSaved },
    'export-data-dir': {
      given: 'stopped',
      line: utl('export-data-dir', out),
      judge: () => judges.newMember(out),
    },
    'export-data-dir --in-place': {
      given: 'stopped',
      line: utl('export-data-dir', '--in-place'),
      judge: isServed,
    },
    defrag: { given: 'stopped', line: utl('defrag'), judge: isServed },
    'truncate-log': {
      given: 'damaged',
      line: utl('truncate-log'),
      judge: () => judges.member(data, /quoinutl truncate-log/),
    },
    'copies set-aside': {
      given: 'stopped',
      line: utl('copies', 'set-aside'),
      judge: () => judges.setAside(data),
    },
    'copies restore': { given: 'with-copy', line: utl('copies', 'restore', source.copy), judge: isServed },
    'copies delete': {
      given: 'with-copy',
      line: utl('copies', 'delete', source.copy),
      judge: () => judges.deleted(data),
    },
    'quoin --restore-from=FILE': server(saved),
    'quoin --restore-from=ARCHIVE': server(archive),
  };
}
