// code-caches.ts loads this into a program, which then saves its compiled code when it exits.
const { dirname, join } = require('node:path');
const v8 = require('node:v8');

// V8 records its flags in a cache, and a later start would reject one with other flags. A member cannot do without this one.
const { setFlagsFromString } = v8;
v8.setFlagsFromString = (flag) => flag === '--expose-gc' && setFlagsFromString(flag);

process.on('disconnect', () => process.exit());
process.on('exit', () => {
  setFlagsFromString('--no-expose-gc');
  require(join(dirname(process.argv[1]), '../dist/package/compiled-file.cjs')).saveCompiled();
});
