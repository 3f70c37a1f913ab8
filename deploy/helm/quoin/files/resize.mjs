/**
 * The hook before an upgrade that changes `persistence.size`. Kubernetes allows no change to a StatefulSet's claim
 * template. So this enlarges the claims, and then deletes the StatefulSet without its pods, which Helm creates again.
 *
 * The chart passes this text as an argument, in which Kubernetes would expand a dollar sign before a parenthesis.
 */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

const REQUEST_MS = 10_000;
const PAUSE_MS = 250;

/** `account` is the directory of the service account. */
const { namespace, name, claims, size, account } = JSON.parse(process.env.SETTINGS);
const STATEFUL_SET = `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`;

/** Resolves with undefined if the object does not exist. */
async function kubernetes(method, path, body) {
  const options = {
    host: process.env.KUBERNETES_SERVICE_HOST,
    port: process.env.KUBERNETES_SERVICE_PORT,
    method,
    path,
    ca: readFileSync(`${account}/ca.crt`),
    headers: {
      Authorization: `Bearer ${readFileSync(`${account}/token`, 'utf8').trim()}`,
      'Content-Type': 'application/merge-patch+json',
    },
    signal: AbortSignal.timeout(REQUEST_MS),
  };
  const response = await new Promise((resolve, reject) => {
    request(options, resolve).on('error', reject).end(JSON.stringify(body));
  });
  const object = JSON.parse(Buffer.concat(await response.toArray()).toString());
  if (response.statusCode === 404) return undefined;
  if (response.statusCode >= 300) throw new Error(object.message);
  return object;
}

function bytesOf(quantity) {
  const [, number, unit = '', binary] = /^([\d.e]+)([kKMGTP])?(i)?/.exec(quantity);
  return Number(number) * (binary ? 1024 : 1000) ** (unit ? 1 + 'KMGTP'.indexOf(unit.toUpperCase()) : 0);
}

try {
  for (const claim of claims) {
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${claim}`;
    const present = (await kubernetes('GET', path))?.spec.resources.requests.storage;
    if (present === undefined || bytesOf(present) >= bytesOf(size)) continue;
    await kubernetes('PATCH', path, { spec: { resources: { requests: { storage: size } } } });
    console.log(`${claim} grows from ${present} to ${size}.`);
  }
  await kubernetes('DELETE', `${STATEFUL_SET}?propagationPolicy=Orphan`);
  while ((await kubernetes('GET', STATEFUL_SET)) !== undefined) await sleep(PAUSE_MS);
} catch (error) {
  console.error(`${error.message}\nNo pod was stopped.`);
  process.exitCode = 1;
}
