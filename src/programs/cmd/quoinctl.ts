/** The entry point of `quoinctl`, the command-line client that corresponds to etcdctl. Its commands are in `../ctl`. */

import { quietLmdbErrors } from '../../host/node/lmdb/quiet-errors.js';
import { runCtl } from '../ctl/run-ctl.js';
import { Terminal } from '../ctl/terminal.js';
import { rawArguments } from '../tool/raw-text.js';

quietLmdbErrors();
// The reader, such as `head`, may close the pipe early.
process.stdout.on('error', () => process.exit(1));
/** Each is opened when it is used. */
const streams = {
  get input() {
    return process.stdin;
  },
  output: process.stdout,
  get errors() {
    return process.stderr;
  },
};
void runCtl(rawArguments(), new Terminal(streams, process.env), process.argv[1]).then((code) => {
  process.exitCode = code;
});
