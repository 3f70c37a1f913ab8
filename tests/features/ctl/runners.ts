/** The two programs: as processes, and quoinctl also within this one, where hundreds of lines take a moment. */
import { spawn } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { runCtl } from '../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../src/programs/ctl/terminal.ts';
import { eventually, REPOSITORY_ROOT, tempDir } from '../../support/harness/index.ts';
import type { Outcome } from './mask.ts';

export interface Typed {
  readonly input: string;
  readonly env: Readonly<Record<string, string>>;
  /** True when the output so far is enough: the command is interrupted then. Default: it ends by itself. */
  readonly isEnough?: ((stdout: string) => boolean | Promise<boolean>) | undefined;
}

export type Run = (argv: readonly string[], typed: Typed) => Promise<Outcome>;

export const QUOINCTL = join(REPOSITORY_ROOT, 'bin/quoinctl');

export const runQuoinctl: Run = (argv, typed) => runAs(QUOINCTL, argv, typed);

let links: string | undefined;

/** Only by this name does quoinctl print its help after a usage error, as etcdctl does. */
export const runAsEtcdctl: Run = (argv, typed) => {
  if (links === undefined) {
    links = tempDir('links');
    symlinkSync(QUOINCTL, join(links, 'etcdctl'));
    symlinkSync(join(REPOSITORY_ROOT, 'bin/quoinutl'), join(links, 'etcdutl'));
  }
  return runAs(join(links, 'etcdctl'), argv, typed);
};

async function runAs(calledAs: string, argv: readonly string[], typed: Typed): Promise<Outcome> {
  // Signals are for processes.
  if (typed.isEnough !== undefined) return runnerOf(calledAs)(argv, typed);
  const output = new PassThrough();
  const errors = new PassThrough();
  const texts = [buffer(output), buffer(errors)];
  const input = Readable.from([Buffer.from(typed.input)]);
  const code = await runCtl(argv, new Terminal({ input, output, errors }, environment(typed.env)), calledAs);
  output.end();
  errors.end();
  const [stdout, stderr] = await Promise.all(texts);
  return { code, stdout: textOf(stdout!, argv), stderr: stderr!.toString() };
}

export function runnerOf(program: string): Run {
  return async (argv, { input, env, isEnough }) => {
    const child = spawn(program, argv, { env: environment(env) });
    child.stdin.on('error', () => {});
    if (isEnough === undefined) child.stdin.end(input);
    else child.stdin.write(input);
    const ended = new Promise<number>((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code) => resolve(code ?? -1));
    });
    const output: Buffer[] = [];
    child.stdout.on('data', (piece: Buffer) => output.push(piece));
    const errors = buffer(child.stderr);
    if (isEnough !== undefined) {
      const what = `${program} ${argv.join(' ')}`;
      try {
        await eventually(() => child.exitCode !== null || isEnough(Buffer.concat(output).toString()), {
          details: () => what,
        });
      } catch (error) {
        child.kill('SIGKILL');
        throw error;
      }
      child.kill('SIGINT');
    }
    const code = await ended;
    return { code, stdout: textOf(Buffer.concat(output), argv), stderr: (await errors).toString() };
  };
}

function environment(env: Readonly<Record<string, string>>): Record<string, string> {
  return { PATH: process.env['PATH'] ?? '', HOME: process.env['HOME'] ?? '', ...env };
}

function textOf(bytes: Buffer, argv: readonly string[]): string {
  return bytes.toString(isBinary(argv) ? 'latin1' : 'utf8');
}

export function isBinary(argv: readonly string[]): boolean {
  return argv.some((word) => /^(?:--write-out=|-w=?)?protobuf$/.test(word));
}
