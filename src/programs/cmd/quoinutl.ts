/** The offline tool: looks into snapshot files and data directories, and makes the one from the other. */
import { basename } from 'node:path';
import { loadNativeChecksums } from '../../host/node/checksum.js';
import { quietLmdbErrors } from '../../host/node/lmdb/quiet-errors.js';
import { runUtl } from '../utl/run-utl.js';

quietLmdbErrors();
loadNativeChecksums();
// When invoked through a link named `etcdutl`, the tool behaves as that program.
const isEtcdutl = /^etcdutl(\.\w+)?$/.test(basename(process.argv[1] ?? ''));
process.exitCode = await runUtl(process.argv.slice(2), isEtcdutl ? 'etcdutl' : 'quoinutl');
