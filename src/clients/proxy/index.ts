/**
 * The two proxies that can run in front of a cluster, like etcd's `gateway` and `grpc-proxy`.
 *
 * The gateway forwards TCP connections to members without reading them: start with `gateway/gateway.ts`. The gRPC proxy
 * understands the API. It lets clients share watches and lease renewals, and can confine them to a key prefix: start
 * with `grpc/grpc-proxy.ts`.
 */
export { addressOf, Gateway, type GatewayOptions, type GatewayPorts } from './gateway/gateway.js';
export type { Target } from './gateway/targets.js';
export { GrpcProxy, type GrpcProxyOptions } from './grpc/grpc-proxy.js';
export { STALL_MS } from './grpc/limits.js';
export { ProxyCounters } from './grpc/proxy-counters.js';
export { ListedProxies, type ListedProxiesOptions } from './grpc/registry/listed-proxies.js';
export { Registration, type RegistrationOptions } from './grpc/registry/registration.js';
export { Upstream } from './grpc/upstream.js';
