/** Which URLs a member may announce to its peers (etcd's `types.NewURLs`, and a port that can be dialled). */

const URL_PARTS = /^([a-z][a-z0-9+.-]*):\/\/([^/?#]*)([^?#]*)/i;
const HOST_AND_PORT = /^(?:\[[^\]]*\]|[^:[\]]*):(\d+)$/;
const PORT_MAX = 65_535;
/** Go's parser refuses these in a host. An escape is allowed only before the zone of an IPv6 address. */
const BAD_CHARACTER = /[\s\p{Cc}\\^`{|}]|%(?!25)/u;

function isPeerUrl(url: string): boolean {
  if (BAD_CHARACTER.test(url)) return false;
  const [, scheme, authority, path] = URL_PARTS.exec(url) ?? [];
  switch (scheme?.toLowerCase()) {
    case 'http':
    case 'https': {
      const port = Number(HOST_AND_PORT.exec(authority!.slice(authority!.lastIndexOf('@') + 1))?.[1]);
      return port >= 1 && port <= PORT_MAX && path === '';
    }
    case 'unix':
    case 'unixs':
      return true;
    default:
      return false;
  }
}

/** Returns the URLs trimmed and sorted, or undefined if there are none or one is not a valid peer URL. */
export function parsePeerUrls(urls: readonly string[]): readonly string[] | undefined {
  const trimmed = urls.map((url) => url.trim());
  return trimmed.length > 0 && trimmed.every(isPeerUrl) ? trimmed.sort() : undefined;
}
