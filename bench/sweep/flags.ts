/** The command line. It is read on import, because the names of the rows depend on it. */
import { parseArgs } from 'node:util';

function readFlags() {
  const { values } = parseArgs({
    options: {
      contenders: { type: 'string', default: 'etcd,quoin' },
      etcd: { type: 'string' },
      only: { type: 'string', default: '' },
      seed: { type: 'string', default: '0' },
      scale: { type: 'string', default: '1' },
      rounds: { type: 'string', default: '3' },
      'round-ms': { type: 'string', default: '120' },
      max: { type: 'string', default: 'Infinity' },
      json: { type: 'string' },
    },
  });
  const positive = (flag: 'scale' | 'rounds' | 'round-ms' | 'max'): number => {
    if (Number(values[flag]) > 0) return Number(values[flag]);
    throw new Error(`--${flag} must be a number above 0`);
  };
  if (!/^\d+$/.test(values.seed)) throw new Error('--seed must be a whole number');
  return {
    ...values,
    only: new RegExp(values.only),
    seed: Number(values.seed),
    scale: positive('scale'),
    rounds: positive('rounds'),
    roundMs: positive('round-ms'),
    max: positive('max'),
  };
}

export const flags = (() => {
  try {
    return readFlags();
  } catch (error) {
    console.error(`sweep: ${(error as Error).message}`);
    return process.exit(1);
  }
})();
