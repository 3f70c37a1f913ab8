/**
 * Node.js opens its debugger, by which any user of the machine can run code as this process, when it is sent SIGUSR1
 * before the program has a handler for that. (`--disable-sigusr1` prevents it, but npm's launchers cannot pass that.) This file runs before
 * the program is loaded, so it imports nothing of it.
 */
type Inspector = Pick<typeof import('node:inspector'), 'url' | 'close'>;

const INVITED = /(^|\s)--inspect(-brk|-wait)?(=|\s|$)/;

/** Another thread handles the signal, so the debugger may open up to this long after it arrives. */
const WATCHED_MS = 10_000;
/** A later opening is ever less likely, so the checks become rarer. */
const FIRST_LOOK_MS = 50;
const LOOK_GROWTH = 1.2;

/** Closes a debugger that no flag asked for, now and while one may still open. */
export async function closeUninvitedDebugger(): Promise<void> {
  const flags = [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ');
  if (INVITED.test(flags) || flags.includes('--disable-sigusr1')) return;
  const inspector: Inspector | undefined = await import('node:inspector').catch(() => undefined);
  if (inspector === undefined) return;
  const close = (): void => {
    if (inspector.url() !== undefined) inspector.close();
  };
  close();
  for (let ms = FIRST_LOOK_MS; ms < WATCHED_MS * LOOK_GROWTH; ms *= LOOK_GROWTH)
    setTimeout(close, ms).unref();
}
