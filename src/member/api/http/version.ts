/** `/version`. */
import { type Endpoint, METHOD_NOT_ALLOWED } from './endpoint.ts';

/** `clusterVersion` is reported as both the cluster version and the storage version. */
export function versionEndpoint(version: string, clusterVersion: () => string): Endpoint {
  const body = (): string => {
    const cluster = clusterVersion();
    return JSON.stringify({ etcdserver: version, etcdcluster: cluster, storage: cluster });
  };
  return [
    '/version',
    (request, respond) =>
      respond(
        request.method === 'GET'
          ? { status: 200, headers: { 'Content-Type': 'application/json' }, body: body() }
          : METHOD_NOT_ALLOWED,
      ),
  ];
}
