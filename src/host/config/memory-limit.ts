/** The value of `--memory-limit`. */
import { ConfigError } from './config-error.ts';

/** Less than this is probably a number whose unit was forgotten. */
const BYTES_MIN = 16 * 2 ** 20;

/** Units are those of Kubernetes, with or without a final B. Returns undefined if the text is no size. */
export function parseSize(text: string): number | undefined {
  const [, number, unit, binary] = /^(\d+(?:\.\d+)?) ?(?:([kmgt])(i)?)?b?$/i.exec(text) ?? [];
  const exponent = unit === undefined ? 0 : 1 + 'kmgt'.indexOf(unit.toLowerCase());
  const bytes = Math.floor(Number(number) * (binary === undefined ? 1000 : 1024) ** exponent);
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** Returns undefined if the system's limit applies. */
export function parseMemoryLimit(text: string): number | undefined {
  if (text === '' || text === '0') return undefined;
  const bytes = parseSize(text) ?? 0;
  if (bytes >= BYTES_MIN) return bytes;
  throw new ConfigError(
    `invalid value ${JSON.stringify(text)} for --memory-limit: must be a size of at least 16MiB, such as 512MiB or 2GiB`,
    1,
  );
}
