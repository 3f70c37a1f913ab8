/**
 * Loaded into a program with `--import`. Numbers its calls on files below `QUOIN_KILL_BELOW`, lists them on descriptor 3,
 * and sends itself SIGKILL after call `QUOIN_KILL_AT`. lmdb's own calls are not seen, but Quoin reads between its commits.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

type Method = (this: unknown, ...args: unknown[]) => unknown;

const below = process.env['QUOIN_KILL_BELOW']!;
const killAt = Number(process.env['QUOIN_KILL_AT']);
const { writeSync, readlinkSync } = fs;
const CALLS =
  'mkdir open read readdir write writeFile appendFile copyFile sync fsync fdatasync rename link rm rmdir unlink';
let count = 0;

function note(name: string, path: string): void {
  writeSync(3, `${name} ${path.slice(below.length + 1)}\n`);
  if (++count === killAt) process.kill(process.pid, 'SIGKILL');
}

function wrap(owner: object, method: string, name: string): void {
  const methods = owner as Record<string, Method | undefined>;
  const original = methods[method];
  if (original === undefined) return;
  const wrapper: Method = function (...args) {
    const file = (this as { fd?: number } | undefined)?.fd ?? args[0];
    const path = typeof file === 'number' ? readlinkSync(`/proc/self/fd/${file}`) : String(file);
    if (!path.startsWith(below)) return original.apply(this, args);
    const callback = args.at(-1);
    if (typeof callback === 'function') {
      return original.call(this, ...args.slice(0, -1), (...results: unknown[]) => {
        note(name, path);
        callback(...results);
      });
    }
    const result = original.apply(this, args);
    if (result instanceof Promise) return result.finally(() => note(name, path));
    note(name, path);
    return result;
  };
  // `promisify` reads a symbol of the original.
  methods[method] = Object.setPrototypeOf(wrapper, original);
}

const handle = await fs.promises.open(process.execPath);
await handle.close();
for (const name of CALLS.split(' ')) {
  wrap(fs, `${name}Sync`, name);
  for (const owner of [fs, fs.promises, Object.getPrototypeOf(handle)]) wrap(owner, name, name);
}
syncBuiltinESMExports();
