/** The servers and the tools. Quoin's run in this process where they can, because a new process costs several recoveries. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { loadServerConfig } from '../../../src/host/config/server-config.ts';
import { Server } from '../../../src/host/embed/server.ts';
import { runCtl } from '../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../src/programs/ctl/terminal.ts';
import { runUtl } from '../../../src/programs/utl/run-utl.ts';
import { findServer, type Program, versionOf } from '../../support/harness/programs.ts';

let etcdVersion: string | undefined;

export interface Member {
  status: 'starting' | 'standby' | 'serving' | Error;
  /** Only a process can be killed. */
  stop(signal: NodeJS.Signals): Promise<unknown>;
}

export async function embedMember(flags: readonly string[], lines: string[]): Promise<Member> {
  const command = await loadServerConfig(flags, {});
  if (command.kind !== 'run') throw new Error(`not the flags of a server: ${flags}`);
  const { config } = command;
  const log = (level: string, message: string, fields = {}): void => {
    const text = JSON.stringify(fields, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
    lines.push(`${config.name} ${level} ${message} ${text}`);
  };
  const become = (status: Member['status']): void => {
    member.status = status;
  };
  const server = new Server({ config, log: { log }, onStandby: () => become('standby'), onFailure: become });
  const started = server.start().then(() => become('serving'), become);
  const member: Member = { status: 'starting', stop: () => server.close().then(() => started) };
  return member;
}

/** etcd 3.6 has renamed this flag. */
export function catchUpFlagOf(program: Program | undefined): string {
  const isOld =
    program === 'etcd' && (etcdVersion ??= versionOf(findServer(program)!, ['--version'])).includes(' 3.5.');
  return `--${isOld ? 'experimental-' : ''}snapshot-catchup-entries`;
}

export function spawnMember(program: Program, flags: readonly string[], lines: string[]): Member {
  const child = spawn(findServer(program)!, flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  let output = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    lines.push(text.trimEnd());
    output += text;
    if (output.includes('ready to serve client requests')) member.status = 'serving';
  });
  const ended = once(child, 'close').then(([code, signal]) => {
    member.status = new Error(`${program} ended with ${code ?? signal}: ${output.slice(-400)}`);
  });
  const member: Member = {
    status: 'starting',
    stop(signal) {
      child.kill(signal);
      return ended;
    },
  };
  return member;
}

/** Resolves with the output, and rejects with it if the command fails. */
export async function quoinutl(...args: string[]): Promise<string> {
  const { log, error } = console;
  const lines: string[] = [];
  console.log = console.error = (line) => lines.push(line);
  const code = await runUtl(args).finally(() => Object.assign(console, { log, error }));
  if (code !== 0) throw new Error(`quoinutl ${args[0]}: ${lines.join('\n')}`);
  return lines.join('\n');
}

export async function quoinctl(...args: string[]): Promise<string> {
  const output = new PassThrough();
  const code = await runCtl(args, new Terminal({ input: new PassThrough(), output, errors: output }, {}));
  if (code !== 0) throw new Error(`quoinctl ${args[0]}: ${output.read()}`);
  return `${output.read()}`;
}
