// npm start: a durable single member on 127.0.0.1:2379. Flags after `--` go to the server.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ensureBuilt, ensureInstalled, ensurePages, root } from './prepare.ts';

ensureInstalled();
ensureBuilt();
ensurePages();

const given = process.argv.slice(2);
// A proxy has no console, and a user who configures the console gets exactly that.
const isMember = given.length === 0 || given[0].startsWith('-');
const isConfigured = [...given, ...Object.keys(process.env)].some((word) =>
  /listen.console.urls|console.write/i.test(word),
);
const flags =
  isMember && !isConfigured
    ? ['--listen-console-urls=http://127.0.0.1:0', '--console-write', ...given]
    : given;
const child = spawn(process.execPath, [join(root, 'bin', 'quoin'), ...flags], {
  stdio: ['inherit', 'inherit', 'inherit'],
  env: { ...process.env, QUOIN_NEXT_STEPS: '1' },
});
// On Windows the console sends Ctrl-C to the server itself, and `kill` would stop it without a shutdown.
const forward = (signal: NodeJS.Signals) => process.platform === 'win32' || child.kill(signal);
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, forward);
child.on('exit', (code, signal) =>
  process.exit(signal === null ? (code ?? 1) : signal === 'SIGINT' ? 130 : 143),
);
