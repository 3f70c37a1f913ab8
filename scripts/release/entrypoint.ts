/**
 * The images' entry point, which is copied into them without its types. Flags go to the server, and any other first word names a program,
 * as in an image without an entry point. The program replaces this process.
 */
import { accessSync, constants, statSync } from 'node:fs';
import { join } from 'node:path';

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

const given = process.argv.slice(2);
const isForServer = given.length === 0 || /^(-|gateway$|grpc-proxy$)/.test(given[0]!);
const words = isForServer ? ['/usr/local/bin/quoin', ...given] : given;
const folders = words[0]!.includes('/') ? [''] : (process.env['PATH'] ?? '').split(':');
const program = folders.map((folder) => join(folder, words[0]!)).find(isProgram);
if (program !== undefined) process.execve!(program, words, process.env);
console.error(
  `This image has no program "${words[0]}". Pass flags for the server, or run quoinctl or quoinutl.`,
);
process.exit(127);
