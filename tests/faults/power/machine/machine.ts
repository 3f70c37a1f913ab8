/** Real file systems on recorded disks. It needs a mount namespace of its own, whose end removes all that it sets up. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { eventually } from '../../../support/harness/wait.ts';
import type { Cut, DiskCommand, Disks } from './disks.ts';
import type { FileSystem } from './file-systems.ts';
import { startFuseServer } from './fuse.ts';
import { attachLoop, type LoopDevice, mount, unmount } from './kernel.ts';

/** One for each of three members, and one for a log. */
const DISKS_MAX = 4;

export class Machine {
  /** A folder that no cut affects. */
  readonly scratch: string;
  /** The mount points of the disks in use. */
  disks: readonly string[] = [];
  readonly #folder: string;
  readonly #control: number;
  readonly #loops: LoopDevice[];
  readonly #buffer = Buffer.alloc(2 ** 20);
  readonly #blank: Cut;
  /** By type of file system: element N has N + 1 formatted disks. */
  readonly #formatted = new Map<string, Cut[]>();
  readonly #mounted: string[] = [];
  #system: FileSystem | undefined;

  static async open(folder: string): Promise<Machine> {
    const mountDisks = await startFuseServer(join(import.meta.dirname, 'serve-disks.ts'));
    mount('power', folder, 'tmpfs');
    await mountDisks(join(folder, 'fuse'));
    return new Machine(folder);
  }

  private constructor(folder: string) {
    this.#folder = folder;
    this.scratch = join(folder, 'scratch');
    this.#control = fs.openSync(join(folder, 'fuse/control'), 'r+');
    this.#loops = Array.from({ length: DISKS_MAX }, (_, disk) => attachLoop(join(folder, `fuse/${disk}`)));
    this.#blank = this.ask('keepImage', 'blank');
  }

  ask<C extends DiskCommand>(command: C, argument: Parameters<Disks[C]>[0]): ReturnType<Disks[C]> {
    fs.writeSync(this.#control, JSON.stringify([command, argument]), 0);
    const length = fs.readSync(this.#control, this.#buffer, { position: 0 });
    return JSON.parse(this.#buffer.toString('utf8', 0, length));
  }

  /** Mounts empty file systems, and empties the scratch folder. */
  format(system: FileSystem, diskCount: number): void {
    this.#system = system;
    this.disks = Array.from({ length: diskCount }, (_, disk) => join(this.#folder, `disk${disk}`));
    fs.rmSync(this.scratch, { recursive: true, force: true });
    for (const path of [this.scratch, ...this.disks]) fs.mkdirSync(path, { recursive: true });
    const images = this.#formatted.get(system.type) ?? [];
    this.#formatted.set(system.type, images);
    for (let disk = images.length; disk < diskCount; disk++) {
      this.ask('rebuild', images.at(-1) ?? this.#blank);
      const file = join(this.#folder, `fuse/${disk}`);
      execFileSync(`mkfs.${system.type}`, [...system.mkfsFlags.split(' '), file], { stdio: 'pipe' });
      images.push(this.ask('keepImage', `${system.type} ${disk}`));
    }
    this.boot(images[diskCount - 1]!);
  }

  /** Mounts the disks as the cut has left them. They must be unmounted. */
  boot(cut: Cut): void {
    this.ask('rebuild', cut);
    for (const [disk, path] of this.disks.entries()) {
      const loop = this.#loops[disk]!;
      loop.dropCache();
      mount(loop.path, path, this.#system!.type, this.#system!.mountOptions);
      this.#mounted.push(path);
    }
  }

  /** Waits for files that are being closed in the background. */
  async unmount(): Promise<void> {
    for (const path of this.#mounted.splice(0)) await eventually(() => unmount(path));
  }

  /** A line for each folder, and for each file with its size and checksum. */
  files(): string[] {
    return this.disks
      .flatMap((disk) => fs.readdirSync(disk, { recursive: true, withFileTypes: true }))
      .map((entry) => {
        const path = join(entry.parentPath, entry.name);
        return entry.isFile() ? `${path} ${this.#summaryOf(path)}` : path;
      })
      .sort();
  }

  #summaryOf(path: string): string {
    const file = fs.openSync(path, 'r');
    try {
      for (let size = 0, checksum = 0; ;) {
        const length = fs.readSync(file, this.#buffer);
        if (length === 0) return `${size} ${checksum}`;
        size += length;
        checksum = crc32(this.#buffer.subarray(0, length), checksum);
      }
    } finally {
      fs.closeSync(file);
    }
  }
}
