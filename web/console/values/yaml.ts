/** Shows JSON and Kubernetes objects as YAML. This file is loaded on demand. */
import { encodeLossless } from '../../../src/base/stdx/index.js';
import { parseExactly } from './exact-json.js';
import { decodeKubernetes } from './kubernetes.js';
import fieldTable from './kubernetes-fields.txt?raw';
import { toYaml } from './yaml-text.js';

export function yamlOf(value: string): string {
  return toYaml(
    value.startsWith('k8s\0') ? decodeKubernetes(encodeLossless(value), fieldTable) : parseExactly(value),
  );
}
