// code-caches.ts loads this into a program, which then saves its compiled code when it exits.
const { dirname, join } = require('node:path');

// V8 records its flags in a cache, and a later start would reject one with other flags.
require('node:v8').setFlagsFromString = () => {};
process.on('disconnect', () => process.exit());
process.channel?.unref();
process.on('exit', () =>
  require(join(dirname(process.argv[1]), '../dist/package/compiled-file.cjs')).saveCompiled(),
);
