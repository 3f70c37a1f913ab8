/** The entry point of `quoinctl`, the command-line client that corresponds to etcdctl. Its commands are in `../ctl`. */

import { basename } from 'node:path';
import { quietLmdbErrors } from '../../host/node/lmdb/quiet-errors.ts';
import { CATALOG } from '../ctl/catalog.ts';
import { findCommand } from '../ctl/find-command.ts';
import { runCtl } from '../ctl/run-ctl.ts';
import { Terminal } from '../ctl/terminal.ts';
import { exitForOutput } from '../tool/output.ts';
import { rawArguments } from '../tool/raw-text.ts';
import { hidePasswords } from '../tool/secret-words.ts';

quietLmdbErrors();
process.stdout.on('error', exitForOutput);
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
const words = rawArguments();
const command = findCommand('', CATALOG, words).command?.path.join(' ');
hidePasswords(basename(process.argv[1]!), words, command === 'user add');
void runCtl(words, new Terminal(streams, process.env), process.argv[1]).then((code) => {
  process.exitCode = code;
});
