/** The flag `--cors`. The client port compares an `Origin` header with the entries as text, so they are put into a browser's form here. */
import type { ConfigNote } from './resolved-flags.ts';

/** A scheme and a host. Extensions and apps have origins such as `chrome-extension://ID`, and some browsers send `file://`. */
const ORIGIN = /^[a-z][a-z0-9+.-]*:\/\/[^/?#@\s]*$/i;
const WEB_SCHEME = /^https?:\/\//i;

/** The origin that a browser sends for an `http` or `https` entry: in lower case and ASCII, and without a default port. */
function webOriginOf(entry: string): string | undefined {
  if (!WEB_SCHEME.test(entry) || !ORIGIN.test(entry.replace(/\/$/, ''))) return undefined;
  return URL.parse(entry)?.origin;
}

/** An entry also stays as it was written, because a program other than a browser may send it so. */
export function allowedOrigins(entries: readonly string[]): string[] {
  return [...new Set(entries.flatMap((entry) => [webOriginOf(entry.trim()) ?? entry, entry]))];
}

/** Why no browser sends the entry as its origin, or undefined if one may. */
function problemOf(entry: string): string | undefined {
  if (['', '*', 'null'].includes(entry)) return undefined;
  if (entry.includes('*')) return 'a star matches only as a whole entry';
  if (!entry.includes('://')) return 'it has no scheme';
  if (webOriginOf(entry) !== undefined) return undefined;
  if (!ORIGIN.test(entry)) return 'an origin has only a scheme, a host and a port';
  return WEB_SCHEME.test(entry) ? 'its host or its port is not valid' : undefined;
}

export function corsNotes(entries: readonly string[]): ConfigNote[] {
  return entries.flatMap((given): ConfigNote[] => {
    const entry = given.trim();
    const problem = problemOf(entry);
    const subject = `the entry ${JSON.stringify(entry)} of --cors`;
    if (problem !== undefined) {
      const fields = { remedy: 'list each origin as browsers send it, such as https://app.example:8443' };
      return [{ level: 'warn', message: `${subject} can never match, because ${problem}`, fields }];
    }
    const origin = entry.endsWith('/') ? webOriginOf(entry) : undefined;
    if (origin === undefined) return [];
    const message = `${subject} is read as ${origin}, because an origin has no path`;
    return [{ level: 'warn', message, fields: { remedy: 'remove the last slash' } }];
  });
}
