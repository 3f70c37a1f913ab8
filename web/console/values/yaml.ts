/** Shows JSON and Kubernetes objects as YAML. This file is loaded on demand. */
import { encodeLossless } from '../../../src/base/stdx/index.ts';
import { parseExactly } from './exact-json.ts';
import { decodeKubernetes } from './kubernetes.ts';
import fieldTable from './kubernetes-fields.txt?raw';
import { toYaml } from './yaml-text.ts';

export function yamlOf(value: string): string {
  return toYaml(
    value.startsWith('k8s\0') ? decodeKubernetes(encodeLossless(value), fieldTable) : parseExactly(value),
  );
}
