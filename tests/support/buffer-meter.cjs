// Preloaded into a member. At each SIGUSR2 it reports the bytes of buffers that were allocated since the last one, and collects garbage.
const { appendFileSync } = require('node:fs');

require('node:v8').setFlagsFromString('--expose-gc');
const collect = require('node:vm').runInNewContext('gc');

let liveBytes = 0;
process.on('SIGUSR2', () => {
  const allocatedBytes = process.memoryUsage().arrayBuffers - liveBytes;
  // Buffers are freed in the background, which the next collection waits for.
  collect();
  collect();
  liveBytes = process.memoryUsage().arrayBuffers;
  appendFileSync(process.env.METER_FILE, `${allocatedBytes}\n`);
});
