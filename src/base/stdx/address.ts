/** An IPv6 address has many spellings. Compare the canonical ones, but store what was given, because member IDs are hashes of it. */

const GROUPS = 8;
const DOTTED_END = /(?<=:)(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/;

function groupsOf(address: string): number[] | undefined {
  const pair = (high: string, low: string): string =>
    Number(low) > 0xff ? 'invalid' : (Number(high) * 0x100 + Number(low)).toString(16);
  const halves = address.replace(DOTTED_END, (_, a, b, c, d) => `${pair(a, b)}:${pair(c, d)}`).split('::');
  const [head = [], tail = []] = halves.map((half) => (half === '' ? [] : half.split(':')));
  const missing = GROUPS - head.length - tail.length;
  if (missing < 0 || halves.length !== (missing === 0 ? 1 : 2)) return undefined;
  const groups = [...head, ...new Array<string>(missing).fill('0'), ...tail];
  if (!groups.every((group) => /^[\da-f]{1,4}$/i.test(group))) return undefined;
  return groups.map((group) => Number.parseInt(group, 16));
}

/** Returns an IPv6 address in the form of RFC 5952, and an IPv4-mapped one as IPv4. A zone, and any other text, stay as they are. */
export function canonicalAddress(host: string): string {
  const address = host.split('%', 1)[0]!;
  const groups = groupsOf(address);
  if (groups === undefined) return host;
  const full = groups.map((group) => group.toString(16)).join(':');
  if (full.startsWith('0:0:0:0:0:ffff:'))
    return groups
      .slice(6)
      .flatMap((group) => [group >> 8, group & 0xff])
      .join('.');
  const [zeros] = (full.match(/\b0(:0)+/g) ?? []).sort((a, b) => b.length - a.length);
  const short = zeros === undefined ? full : full.replace(new RegExp(`(^|:)${zeros}(:|$)`), '::');
  return short + host.slice(address.length);
}

/** Rewrites the address in brackets, if the URL has one. */
export function canonicalUrl(url: string): string {
  return url.replace(/\[([^[\]:]*:[^[\]]*)\]/, (_, host: string) => {
    const address = canonicalAddress(host);
    return address.includes(':') ? `[${address}]` : address;
  });
}

export function includesUrl(urls: readonly string[], url: string): boolean {
  return urls.map(canonicalUrl).includes(canonicalUrl(url));
}

/** The order does not matter. */
export function areSameUrls(left: readonly string[], right: readonly string[]): boolean {
  return left.map(canonicalUrl).sort().join() === right.map(canonicalUrl).sort().join();
}
