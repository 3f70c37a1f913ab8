/**
 * The entry point of `quoinutl`, which corresponds to etcdutl. It inspects snapshot files and data directories, and
 * converts between them. Its commands are in `../utl`.
 */
import { basename } from 'node:path';
import { loadNativeChecksums } from '../../host/node/checksum.ts';
import { quietLmdbErrors } from '../../host/node/lmdb/quiet-errors.ts';
import { showSourcesInCrashes } from '../../host/node/source-lines.ts';
import { runUtl } from '../utl/run-utl.ts';

showSourcesInCrashes();
quietLmdbErrors();
loadNativeChecksums();
// When invoked through a link named `etcdutl`, the tool behaves as that program.
const isEtcdutl = /^etcdutl(\.\w+)?$/.test(basename(process.argv[1] ?? ''));
void runUtl(process.argv.slice(2), isEtcdutl ? 'etcdutl' : 'quoinutl').then((code) => {
  process.exitCode = code;
});
