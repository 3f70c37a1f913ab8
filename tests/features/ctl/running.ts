import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { eventually, type MemberProcess, REPOSITORY_ROOT } from '../../support/harness/index.ts';

export const QUOINCTL = join(REPOSITORY_ROOT, 'bin/quoinctl');

/** A command that goes on until it is stopped. */
export class Running {
  output = '';
  readonly #child: ChildProcess;
  readonly code: Promise<number | null>;

  constructor(member: MemberProcess, ...args: string[]) {
    this.#child = spawn(QUOINCTL, [`--endpoints=${member.endpoint}`, ...args]);
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.on('data', (piece: Buffer) => {
        this.output += piece;
      });
    }
    this.code = new Promise((resolve) => this.#child.on('close', resolve));
  }

  async says(text: string): Promise<void> {
    await eventually(() => this.output.includes(text), { details: () => text });
  }

  type(text: string): void {
    this.#child.stdin!.write(text);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.#child.kill(signal);
    return this.code;
  }
}
