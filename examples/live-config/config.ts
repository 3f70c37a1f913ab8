// Settings that change while the program runs. They are validated when they are written and when they are read.
import type { Client, StandardSchema } from 'quoin/client';

export interface Settings {
  readonly rateLimit: number;
  readonly maintenance: boolean;
}

const DEFAULTS: Settings = { rateLimit: 100, maintenance: false };

/** A schema from Zod, Valibot or ArkType can take the place of this one. */
const schema: StandardSchema<Partial<Settings>, Settings> = {
  '~standard': {
    version: 1,
    vendor: 'example',
    validate(input) {
      const value = { ...DEFAULTS, ...Object(input) };
      const issues = [];
      if (!Number.isInteger(value.rateLimit))
        issues.push({ path: ['rateLimit'], message: 'must be an integer' });
      if (typeof value.maintenance !== 'boolean')
        issues.push({ path: ['maintenance'], message: 'must be a boolean' });
      return issues.length === 0 ? { value } : { issues };
    },
  },
};

/** Changes some settings. A concurrent change of others is not lost. */
export async function changeSettings(client: Client, change: Partial<Settings>) {
  await client.prefix('config/', schema).update('api', (settings) => ({ ...settings, ...change }));
}

/** Follows the settings. Reading them sends no request. If someone stores invalid ones, the last valid ones stay in force. */
export async function liveSettings(client: Client, log: (line: string) => void) {
  const map = await client.prefix('config/', schema).follow();
  let current = DEFAULTS;
  const refresh = () => {
    const error = map.invalid.get('api');
    if (error === undefined) current = map.get('api') ?? DEFAULTS;
    log(error === undefined ? `settings: ${JSON.stringify(current)}` : `ignored: ${error.message}`);
  };
  refresh();
  map.on('change', refresh).on('stale', () => log('the settings may be out of date'));
  return {
    get current() {
      return current;
    },
    get isStale() {
      return map.isStale;
    },
  };
}
