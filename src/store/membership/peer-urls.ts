/** Which URLs a member may announce to its peers (etcd's `types.NewURLs`). */

const URL_PARTS = /^([a-z][a-z0-9+.-]*):\/\/([^/?#]*)([^?#]*)/i;
const HOST_AND_PORT = /^(?:\[[^\]]*\]|[^:[\]]*):\d*$/;

function isPeerUrl(url: string): boolean {
  const [, scheme, authority, path] = URL_PARTS.exec(url) ?? [];
  switch (scheme?.toLowerCase()) {
    case 'http':
    case 'https':
      return HOST_AND_PORT.test(authority!.slice(authority!.lastIndexOf('@') + 1)) && path === '';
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
