export { addressOf, Gateway, type GatewayOptions, type GatewayPorts } from './gateway/gateway.js';
export type { Target } from './gateway/targets.js';
export { GrpcProxy, type GrpcProxyOptions } from './grpc/grpc-proxy.js';
export { ProxyCounters } from './grpc/proxy-counters.js';
export { ListedProxies, type ListedProxiesOptions } from './grpc/registry/listed-proxies.js';
export { Registration, type RegistrationOptions } from './grpc/registry/registration.js';
export { Upstream } from './grpc/upstream.js';
