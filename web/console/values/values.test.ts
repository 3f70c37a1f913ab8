import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { kubernetesObject } from '../../../tests/console/sample-data.js';
import { indentedJson, kindOf } from './formats.js';
import { decodeKubernetes } from './kubernetes.js';

const FIELDS = readFileSync(
  new URL('../../../../web/console/values/kubernetes-fields.txt', import.meta.url),
  'utf8',
);

test('indenting JSON changes nothing but its white space', () => {
  const json = '{"a":12345678901234567890, "a":[1.0,{ },"x\\", {y}"]}';
  assert.equal(
    indentedJson(json),
    '{\n  "a": 12345678901234567890,\n  "a": [\n    1.0,\n    {},\n    "x\\", {y}"\n  ]\n}',
  );
  assert.deepEqual([kindOf('k', json), kindOf('k', '{'), kindOf('k', 'a\udcff')], ['json', 'text', 'binary']);
});

test('an unknown Kubernetes kind has its metadata by name and the rest by number', () => {
  const object = decodeKubernetes(kubernetesObject('w', 'example.com/v1', 'Widget'), FIELDS);
  assert.deepEqual(object['metadata'], {
    ...{ name: 'w', namespace: 'shop', creationTimestamp: '2026-09-21T14:13:20Z' },
    labels: new Map([['app', 'web']]),
  });
  assert.deepEqual([object['kind'], object['field 3']], ['Widget', { 'field 1': 'Running' }]);
  assert.throws(() => decodeKubernetes(kubernetesObject('w').subarray(0, 40), FIELDS), {
    name: 'MalformedError',
  });
});
