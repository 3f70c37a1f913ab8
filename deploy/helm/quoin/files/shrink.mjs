/**
 * The hook before an upgrade or a rollback. If the release is about to lose pods, it states the new size and waits until
 * the surplus members have left. It reads only the members' metrics port, so it needs no password and no certificate.
 *
 * The chart passes this text as an argument, in which Kubernetes would expand a dollar sign before a parenthesis.
 */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

const REQUEST_MS = 5000;
const PUT_BACK_TRIES = 4;
const MANAGER = 'quoin-shrink-hook';

/** `memberUrl` has `#` for the pod's number, and `account` is the directory of the service account. */
const { namespace, name, size, timeoutMs, pauseMs, memberUrl, account } = JSON.parse(process.env.SETTINGS);
const STATEFUL_SET = `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`;
const CONFIG_MAP = `/api/v1/namespaces/${namespace}/configmaps/${name}-cluster`;

/** Reads an object, or changes it. Resolves with undefined if it does not exist. */
function kubernetes(path, patch) {
  const options = {
    host: process.env.KUBERNETES_SERVICE_HOST,
    port: process.env.KUBERNETES_SERVICE_PORT,
    method: patch === undefined ? 'GET' : 'PATCH',
    path: patch === undefined ? path : `${path}?fieldManager=${MANAGER}`,
    ca: readFileSync(`${account}/ca.crt`),
    headers: {
      Authorization: `Bearer ${readFileSync(`${account}/token`, 'utf8').trim()}`,
      'Content-Type': 'application/merge-patch+json',
    },
    signal: AbortSignal.timeout(REQUEST_MS),
  };
  return new Promise((resolve, reject) => {
    request(options, resolve).on('error', reject).end(JSON.stringify(patch));
  }).then(async (response) => {
    const text = Buffer.concat(await response.toArray()).toString();
    if (response.statusCode === 200) return JSON.parse(text);
    if (response.statusCode === 404 && patch === undefined) return undefined;
    throw new Error(`${options.method} ${path} failed with ${response.statusCode}: ${text}`);
  });
}

/** Helm 4 refuses to change a field that another manager owns, so the hook does not remain an owner. */
async function state(stated, { metadata }) {
  await kubernetes(CONFIG_MAP, { data: { size: String(stated) } });
  const others = (metadata.managedFields ?? []).filter(({ manager }) => manager !== MANAGER);
  await kubernetes(CONFIG_MAP, { metadata: { managedFields: others.length === 0 ? [{}] : others } });
}

/** A ready member has just completed a linearizable read, so the members in its metrics are current. */
async function look(number) {
  const get = async (path) => {
    const url = memberUrl.replace('#', number) + path;
    const response = await fetch(url, { signal: AbortSignal.timeout(REQUEST_MS) });
    return { isOk: response.ok, text: await response.text() };
  };
  const pod = `${name}-${number}`;
  try {
    const [readiness, { text }] = [await get('/readyz'), await get('/metrics')];
    const members = 1 + (text.match(/^etcd_network_active_peers\{/gm) ?? []).length;
    const wanted = Number(/^quoin_members_wanted (\d+)/m.exec(text)?.[1] ?? 0);
    const news = readiness.isOk ? `counts ${members} members` : `is not ready: ${readiness.text.trim()}`;
    const id = /^etcd_server_id\{server_id="(\w+)"/m.exec(text)?.[1];
    const detours = [...text.matchAll(/^quoin_network_peer_detour\{To="(\w+)",Via="(\w+)"/gm)];
    return { pod, id, detours, isReady: readiness.isOk, members, wanted, text: `${pod} ${news}` };
  } catch (error) {
    return { isReady: false, wanted: 0, text: `${pod} does not respond: ${(error.cause ?? error).message}` };
  }
}

const lookAtAll = (count) => Promise.all(Array.from({ length: count }, (_, number) => look(number)));
const textOf = (pods) => pods.map(({ text }) => `\n  ${text.replaceAll('\n', '; ')}`).join('');

/** The pods that stay must be a majority by themselves, and no other pod may still want to join. */
function haveLeft(pods) {
  const staying = pods.slice(0, size).filter(({ isReady }) => isReady);
  return (
    staying.length > size / 2 &&
    staying.every(({ members }) => members <= size) &&
    pods.slice(size).every(({ isReady, wanted }) => !isReady && wanted <= size)
  );
}

/** A pod that is to go may be all that connects two that stay. */
function refuseLossOfRelay(pods) {
  const [staying, surplus] = [pods.slice(0, size), pods.slice(size)];
  for (const { pod, detours = [] } of staying) {
    for (const [, to, via] of detours) {
      const [peer, relay] = [staying.find(({ id }) => id === to), surplus.find(({ id }) => id === via)];
      if (peer !== undefined && relay !== undefined)
        throw new Error(
          `${pod} reaches ${peer.pod} only through ${relay.pod}, which would be removed. Repair the network between them first.`,
        );
    }
  }
}

async function waitUntilLeft(replicas) {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const pods = await lookAtAll(replicas);
    if (haveLeft(pods)) return;
    if (Date.now() > deadline)
      throw new Error(`The surplus members have not left the cluster in time.${textOf(pods)}`);
    await sleep(pauseMs);
  }
}

async function putBack(stated, configMap) {
  for (let tries = 1; ; tries++) {
    try {
      await state(stated, configMap);
      return console.error(
        `The desired cluster size is ${stated} again. Members that have left will rejoin.`,
      );
    } catch (error) {
      if (tries === PUT_BACK_TRIES)
        return console.error(
          `Set "size" in the ConfigMap ${name}-cluster back to ${stated}: ${error.message}`,
        );
      await sleep(pauseMs);
    }
  }
}

async function shrink() {
  const configMap = await kubernetes(CONFIG_MAP);
  // The pods outlive a StatefulSet that is deleted to change its volumes.
  const replicas = (await kubernetes(STATEFUL_SET))?.spec.replicas ?? Number(configMap?.data.size ?? 0);
  if (replicas <= size) return console.log('No pod will be removed.');
  if (configMap === undefined)
    throw new Error(`These pods were created by another chart. Upgrade with replicaCount=${replicas} first.`);
  const pods = await lookAtAll(replicas);
  if (!pods.some(({ isReady }) => isReady)) {
    throw new Error(
      `No member can leave while the cluster is down. Repair it with replicaCount=${replicas}, or skip this check with --no-hooks.${textOf(pods)}`,
    );
  }
  refuseLossOfRelay(pods);
  const stopped = new Promise((_, reject) => {
    process.once('SIGTERM', () => reject(new Error('The hook was stopped.')));
  });
  stopped.catch(() => {});
  try {
    await state(size, configMap);
    console.log(
      `The desired cluster size is ${size}. The kubelets may take a minute or two to pass it on to the members.`,
    );
    await Promise.race([waitUntilLeft(replicas), stopped]);
    console.log('The surplus members have left.');
  } catch (error) {
    // An earlier hook may have been killed before it could put the size back.
    const before = Number(configMap.data.size);
    await putBack(before > size ? before : replicas, configMap);
    throw error;
  }
}

try {
  await shrink();
  process.exit(0);
} catch (error) {
  console.error(`${error.message}\nNo pod was stopped.`);
  process.exit(1);
}
