import type { ServerConfig } from './server-config.ts';
import { parseMemberUrl } from './urls.ts';

/** Replaces port 0 in the client URLs. `boundUrls` are the listening URLs in their order, with the assigned ports. */
export function withAssignedPorts(config: ServerConfig, boundUrls: readonly string[]): ServerConfig {
  const { listenClientUrls, advertiseClientUrls } = config;
  const boundAs = (text: string): string =>
    boundUrls[listenClientUrls.findIndex((url) => url.port === 0 && url.text === text)] ?? text;
  return {
    ...config,
    listenClientUrls: listenClientUrls.map((url) =>
      url.port === 0 ? parseMemberUrl(boundAs(url.text)) : url,
    ),
    advertiseClientUrls: advertiseClientUrls.map(boundAs),
  };
}
