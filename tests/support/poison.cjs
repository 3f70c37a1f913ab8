// Makes src/base/stdx/block-pool.ts overwrite each block that is given back. Tests and the processes that they start preload this file.
globalThis[Symbol.for('quoin.poison')] = true;
