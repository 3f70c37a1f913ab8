/**
 * The two proxies that can run in front of a cluster, like etcd's `gateway` and `grpc-proxy`.
 *
 * The gateway forwards TCP connections to members without reading them: start with `gateway/gateway.ts`. The gRPC proxy
 * understands the API. It lets clients share watches and lease renewals, and can confine them to a key prefix: start
 * with `grpc/grpc-proxy.ts`.
 */
export { addressOf, Gateway, type GatewayOptions, type GatewayPorts } from './gateway/gateway.ts';
export type { Target } from './gateway/targets.ts';
export { GrpcProxy, type GrpcProxyOptions } from './grpc/grpc-proxy.ts';
export { STALL_MS } from './grpc/limits.ts';
export { ProxyCounters } from './grpc/proxy-counters.ts';
export { ListedProxies, type ListedProxiesOptions } from './grpc/registry/listed-proxies.ts';
export { Registration, type RegistrationOptions } from './grpc/registry/registration.ts';
export { Upstream } from './grpc/upstream.ts';
