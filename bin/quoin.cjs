#!/usr/bin/env node
// The server as npm installs it. The first line must name node, since npm makes the launchers for Windows from it.
// First of all: the first would open Node.js's debugger to everybody on this machine, the others end the process.
for (const signal of ['SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGXCPU', 'SIGIO', 'SIGPWR']) {
  process.on(signal, () => {});
}
const stopping = ['SIGTERM', 'SIGINT'];
// Node.js forgets that it was started by nohup. The shell in `quoin` can still tell; without it, output that does not go to a
// terminal is taken as the sign, so that a logout never stops a server that was meant to stay.
const isDetached = () => ![1, 2].some((fd) => require('node:tty').isatty(fd));
const { QUOIN_NOHUP } = process.env;
if (QUOIN_NOHUP === undefined ? isDetached() : QUOIN_NOHUP === '1') process.on('SIGHUP', () => {});
else stopping.push('SIGHUP');
// The kernel gives the first process of a container no default: it could not be stopped before it has handlers.
if (process.pid === 1) for (const signal of stopping) process.on(signal, () => process.exit(2));
process.env.UV_THREADPOOL_SIZE ??= '16';
// The name that pgrep and top show. `process.title` would also overwrite the command line.
const name = require('node:path').basename(process.argv[1] ?? '') === 'etcd' ? 'etcd' : 'quoin';
try {
  if (process.platform === 'linux') require('node:fs').writeFileSync('/proc/self/comm', name);
} catch {
  // A sandbox may have no /proc, or a read-only one.
}

require('./check-node.cjs');
const built = require('node:path').join(__dirname, '../dist/package');
if (!require('node:fs').existsSync(`${built}/quoin.cjs`)) {
  console.error('quoin is not built yet: run "npm start" or "npm run build" in its folder first.');
  process.exit(1);
}
// A file of its own: the signal may have come before the first line, and the program takes a while to load.
require(`${built}/debugger.cjs`)
  .closeUninvitedDebugger()
  .then(async () => {
    if (process.argv[2] !== '--version') {
      // This may execute the process again, with a larger heap or as `etcd`.
      await require(`${built}/size-heap.cjs`).prepareProcess();
      require(`${built}/compiled-file.cjs`).loadCompiled(`${built}/member/member.cjs`);
    }
    require(`${built}/quoin.cjs`);
  });
