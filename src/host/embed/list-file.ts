/** Follows `initial-cluster` in the configuration file. */
import { readFile, stat } from 'node:fs/promises';
import type { LogSink } from '../../base/platform/index.ts';
import { withoutPasswords } from '../../base/stdx/index.ts';
import type { AutopilotConfig } from '../config/autopilot.ts';
import { systemClock } from '../node/clock.ts';

type MemberList = AutopilotConfig['candidates'];

/** The list is asked for with every response to a peer, and the file is read at most this often. */
const REREAD_MS = 500;

const textOf = (list: MemberList): string =>
  [...list].flatMap(([name, urls]) => urls.map((url) => `${name}=${url}`)).join();

/** Returns the same object for as long as the list is the same. Returns undefined while the file is missing or invalid. */
export function followList(
  { candidates, listFile }: AutopilotConfig,
  log: LogSink,
): (() => MemberList | undefined) | undefined {
  if (listFile === undefined) return undefined;
  let current = candidates;
  let readAt = systemClock.now();
  let lastBytes: Buffer | undefined;
  let problem = '';
  const reread = async (): Promise<void> => {
    // A pipe can be read only once.
    if (!(await stat(listFile.path)).isFile()) return;
    const bytes = await readFile(listFile.path);
    if (problem === '' && lastBytes?.equals(bytes)) return;
    const read = listFile.parse(bytes);
    [lastBytes, problem] = [bytes, ''];
    if (textOf(read) === textOf(current)) return;
    log.log('info', 'the desired members have changed', { from: textOf(current), to: textOf(read) });
    current = textOf(read) === textOf(candidates) ? candidates : read;
  };
  const warn = ({ message }: Error): void => {
    if (message !== problem)
      log.log('warn', 'ignoring the members in the changed configuration file', {
        path: listFile.path,
        error: withoutPasswords(message),
        remedy: 'correct the file; until then, the desired members stay as they were',
      });
    problem = message;
  };
  return () => {
    if (systemClock.now() - readAt >= REREAD_MS) {
      // The file is read in the background, because its disk may hang.
      readAt = Number.POSITIVE_INFINITY;
      void reread()
        .catch(warn)
        .then(() => {
          readAt = systemClock.now();
        });
    }
    return problem === '' ? current : undefined;
  };
}
