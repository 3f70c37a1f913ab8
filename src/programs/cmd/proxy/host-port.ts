/** `host:port` as Go splits it: `127.0.0.1:2379`, `[::1]:2379`, `:2379`. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Returns undefined if the text is not `host:port`. */
export function parseHostPort(text: string): HostPort | undefined {
  const match = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  if (match === null || Number(match[3]) > 65_535) return undefined;
  return { host: match[1] ?? match[2]!, port: Number(match[3]) };
}

/** Extracts `host:port` from `http://host:port/`. */
export function withoutScheme(endpoint: string): string {
  return /^\w+:\/\/([^/]+)/.exec(endpoint)?.[1] ?? endpoint;
}
