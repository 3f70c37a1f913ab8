/** Writes YAML that has the same numbers and strings for a reader of YAML 1.1, such as kubectl, and of 1.2. */
import { type ScalarTag, stringify } from 'yaml';
import { ExactNumber } from './exact-json.ts';

const EXACT_NUMBER: ScalarTag = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  identify: (value) => value instanceof ExactNumber,
  resolve: (source) => new ExactNumber(source),
  stringify: ({ value }) => (value as ExactNumber).source,
};

export function toYaml(object: unknown): string {
  return stringify(object, {
    lineWidth: 0,
    indentSeq: false,
    compat: 'yaml-1.1',
    customTags: [EXACT_NUMBER],
  });
}
