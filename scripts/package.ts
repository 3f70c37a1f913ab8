// npm's `prepare` script: what `npm pack`, `npm publish` and an install from git need to have been built.
import { ensureInstalled, ensurePackage } from './prepare.ts';

if (process.env['QUOIN_PREPARE'] !== 'no') {
  ensureInstalled();
  ensurePackage();
}
