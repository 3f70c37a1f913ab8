/** The ways in which operators lay out a member's directories, and both directions of the switch as functions. */
import { cpSync, mkdirSync, readdirSync, renameSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { parseToolFlags } from '../../../src/base/flags/pflag.ts';
import type { LogSink } from '../../../src/base/platform/index.ts';
import { type Layout, layoutOf } from '../../../src/host/data-dir/takeover/layout.ts';
import { takeOverEtcdData } from '../../../src/host/data-dir/takeover/take-over.ts';
import { Call } from '../../../src/programs/utl/command.ts';
import { exportDataDir } from '../../../src/programs/utl/commands/export-data-dir.ts';
import { GLOBAL_FLAGS } from '../../../src/programs/utl/global-flags.ts';
import { tempDir } from '../../support/harness/index.ts';
import { observing } from './file-operations.ts';

/** Paths are relative to a root that holds the data directory `data`. */
export interface Arrangement {
  /** These directories are moved below `disks`, and linked from where they were. */
  readonly linked?: readonly string[];
  /** The value of `--wal-dir`. */
  readonly walDir?: string;
}

export const ARRANGEMENTS = {
  'the default layout': {},
  '--wal-dir on its own': { walDir: 'log' },
  '--wal-dir at the default place': { walDir: 'data/member/wal' },
  '--wal-dir elsewhere in member': { walDir: 'data/member/logs/raft' },
  '--wal-dir in the data directory': { walDir: 'data/wal' },
  'everything linked': { linked: ['data/member/wal', 'data/member/snap', 'data/member', 'data'] },
  'a linked snap and --wal-dir': { linked: ['data/member/snap'], walDir: 'log' },
} satisfies Record<string, Arrangement>;

export const SILENT: LogSink = { log: () => {} };

/** A member's directories below one root. Links are relative, so that the root can be copied. */
export class Site {
  readonly root: string;
  readonly layout: Layout;
  readonly #arrangement: Arrangement;

  constructor(arrangement: Arrangement, root = tempDir('site')) {
    this.root = root;
    this.#arrangement = arrangement;
    const { walDir } = arrangement;
    this.layout = layoutOf(join(root, 'data'), walDir === undefined ? '' : join(root, walDir));
  }

  /** For a server and for the tools. */
  get walFlags(): string[] {
    return this.#arrangement.walDir === undefined ? [] : [`--wal-dir=${this.layout.walDir}`];
  }

  /** Rearranges a data directory that has the default layout. */
  arrange(): void {
    const { memberDir, walDir } = this.layout;
    mkdirSync(dirname(walDir), { recursive: true });
    renameSync(join(memberDir, 'wal'), walDir);
    const { linked = [] } = this.#arrangement;
    const diskOf = (name: string): string => join(this.root, 'disks', name.split('/').at(-1)!);
    mkdirSync(join(this.root, 'disks'));
    for (const name of linked) {
      const path = join(this.root, name);
      const parent = linked.includes(dirname(name)) ? diskOf(dirname(name)) : dirname(path);
      renameSync(path, diskOf(name));
      symlinkSync(relative(parent, diskOf(name)), path);
    }
  }

  /** What a kill would leave at this moment. */
  copy(): Site {
    const copy = new Site(this.#arrangement);
    cpSync(this.root, copy.root, { recursive: true, verbatimSymlinks: true });
    return copy;
  }

  /** All names below `dir`, without following links. */
  names(dir = this.root): string[] {
    return readdirSync(dir, { withFileTypes: true })
      .flatMap((entry) => {
        const path = join(dir, entry.name);
        return [relative(this.root, path), ...(entry.isDirectory() ? this.names(path) : [])];
      })
      .sort();
  }

  takeOver(log = SILENT): Promise<void> {
    return takeOverEtcdData(this.layout, log);
  }

  handBack(): Promise<void> {
    const argv = ['--in-place', `--data-dir=${this.layout.dataDir}`, ...this.walFlags];
    const parsed = parseToolFlags([...GLOBAL_FLAGS, ...exportDataDir.flags], argv);
    return exportDataDir.run(new Call(parsed, 'quoinutl', SILENT));
  }
}

/** The distinct states that a kill during `work` can leave. States that differ only inside a staged file count as one. */
export async function killedCopies(site: Site, work: () => Promise<void>): Promise<Site[]> {
  const copies = new Map<string, Site>();
  await observing(() => {
    const names = site.names().join('\n');
    if (!copies.has(names)) copies.set(names, site.copy());
  }, work);
  return [...copies.values()];
}
