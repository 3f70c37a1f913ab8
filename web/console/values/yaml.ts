/** Shows JSON and Kubernetes objects as YAML. This file is loaded on demand. */
import { parse, stringify } from 'yaml';
import { encodeLossless } from '../../../src/stdx/index.js';
import { decodeKubernetes } from './kubernetes.js';
import fieldTable from './kubernetes-fields.txt?raw';

export function yamlOf(value: string): string {
  const object = value.startsWith('k8s\0')
    ? decodeKubernetes(encodeLossless(value), fieldTable)
    : parse(value, { intAsBigInt: true, mapAsMap: true, schema: 'json' });
  return stringify(object, { lineWidth: 0, indentSeq: false });
}
