/** Follows the file that holds the desired number of members. */

import { type LogSink, Notable } from '../../base/platform/index.ts';
import { type AutopilotConfig, readSizeFile } from '../config/autopilot.ts';
import { systemClock } from '../node/clock.ts';

/** The size is asked for with every response to a peer, and the file is read at most this often. */
const REREAD_MS = 250;

/** A file that is missing or half written leaves the size as it was. */
export function followSize(
  { size, sizeFile, candidates }: AutopilotConfig,
  log: LogSink,
  sizeMax = (): number => candidates.size,
): (() => number) | undefined {
  if (size === undefined) return undefined;
  let current = size;
  let readAt = Number.NEGATIVE_INFINITY;
  let problem = '';
  return () => {
    if (sizeFile === '' || systemClock.now() - readAt < REREAD_MS) return current;
    readAt = systemClock.now();
    try {
      const read = readSizeFile(sizeFile, sizeMax());
      if (read !== current) log.log('info', Notable.SIZE_CHANGED, { from: current, to: read });
      [current, problem] = [read, ''];
    } catch (error) {
      const { message } = error as Error;
      if (message !== problem)
        log.log('warn', 'cannot read the wanted cluster size', {
          error: message,
          size: current,
          remedy: 'correct the file; until then, the desired number of members stays as it was',
        });
      problem = message;
    }
    return current;
  };
}
