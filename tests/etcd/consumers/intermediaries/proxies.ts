/** HAProxy and nginx in front of a member. Their timeouts are long and they send no probes, so only the member can end a connection. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Stage } from '../stage.ts';

export const PROXIES = ['haproxy-tcp', 'haproxy-http', 'nginx'] as const;
export const PROXY_PORT = 2379;

/** One way through a proxy. Each side has an address of its own, so that its outage leaves the other routes alone. */
export interface Route {
  readonly name: string;
  readonly proxy: (typeof PROXIES)[number];
  readonly front: string;
  readonly back: string;
}

function haproxyConfig(routes: readonly Route[], member: string): string {
  const sections = routes.map(({ name, proxy, front, back }) => {
    const [mode, protocol] = proxy === 'haproxy-tcp' ? ['tcp', ''] : ['http', 'proto h2'];
    return `listen ${name}
  mode ${mode}
  bind ${front}:${PROXY_PORT} ${protocol}
  server member ${member} source ${back} ${protocol}
`;
  });
  return `global
  maxconn 400
defaults
  timeout connect 5s
  timeout client 1h
  timeout server 1h
${sections.join('')}`;
}

function nginxConfig(routes: readonly Route[], member: string): string {
  const servers = routes.map(
    ({ front, back }) =>
      `server { listen ${front}:${PROXY_PORT} http2; location / { grpc_bind ${back}; grpc_pass ${member}; } }`,
  );
  return `daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off; client_body_temp_path body; client_max_body_size 0;
  grpc_connect_timeout 5s; grpc_read_timeout 1h; grpc_send_timeout 1h;
  client_body_timeout 1h; send_timeout 1h; keepalive_timeout 1h;
  ${servers.join('\n')}
}`;
}

export function startProxies(stage: Stage, routes: readonly Route[]): void {
  const { endpoint } = stage.cluster.members[0]!;
  const ofNginx = routes.filter(({ proxy }) => proxy === 'nginx');
  const ofHaproxy = routes.filter(({ proxy }) => proxy !== 'nginx');
  writeFileSync(join(stage.folder, 'haproxy.cfg'), haproxyConfig(ofHaproxy, endpoint));
  writeFileSync(join(stage.folder, 'nginx.conf'), nginxConfig(ofNginx, endpoint));
  stage.spawn('haproxy', ['haproxy', '-db', '-f', 'haproxy.cfg']);
  stage.spawn('nginx', ['nginx', '-e', 'stderr', '-p', stage.folder, '-c', 'nginx.conf']);
}
