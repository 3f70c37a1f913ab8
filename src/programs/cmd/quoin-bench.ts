/** The entry point of `quoin-bench`. It runs the load generator of `clients/bench` on Node's sockets. */
import { withoutPasswords } from '../../base/stdx/index.ts';
import { runBench } from '../../clients/bench/index.ts';
import { hidePasswords, withoutSecretWords } from '../tool/secret-words.ts';
import { connectForLoad } from './bench-connect.ts';

hidePasswords('quoin-bench', process.argv.slice(2));
process.exitCode = await runBench(process.argv.slice(2), {
  connect: connectForLoad,
  now: () => performance.now(),
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(withoutPasswords(withoutSecretWords(text, process.argv))),
  progress: process.stderr,
});
