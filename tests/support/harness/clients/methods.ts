import { join } from 'node:path';
import { loadSync, type MethodDefinition, type Options } from '@grpc/proto-loader';
import { REPOSITORY_ROOT } from '../repository.ts';

export type Method = MethodDefinition<object, object>;

/** All methods by path; `options` say how messages are given and taken. Field names are the protocol's. */
export function loadMethods(options: Options): Map<string, Method> {
  const files = ['rpc.proto', 'v3election.proto', 'v3lock.proto', 'health.proto'];
  const loaded = loadSync(files, {
    ...options,
    includeDirs: [join(REPOSITORY_ROOT, 'proto')],
    keepCase: true,
  });
  const methods = new Map<string, Method>();
  for (const definition of Object.values(loaded)) {
    if ('format' in definition) continue;
    for (const method of Object.values(definition as Record<string, Method>))
      methods.set(method.path, method);
  }
  return methods;
}
