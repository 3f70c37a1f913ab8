/** Runs within the namespaces that `main.ts` has made. */
import { join } from 'node:path';
import { chartLife } from './chart-life.ts';
import { inNamespace, kubectl, step } from './commands.ts';
import { fromBitnami } from './from-bitnami.ts';
import { moveStoreBack, moveStoreToQuoin } from './kubeadm-store.ts';
import { startNode } from './node.ts';
import { fromSnapshot, fullVolume, lostMajority, lostPassword, lostVolumes } from './recovery.ts';
import { furnishSandbox, SCENARIOS, type Setup } from './sandbox.ts';
import { stalledPod } from './stalled-pod.ts';

/** The scenarios mostly wait for DNS and the kubelet. */
const AT_A_TIME = 3;

const PLAYS: Record<(typeof SCENARIOS)[number], (folder: string) => Promise<void>> = {
  chart: chartLife,
  bitnami: (folder) => fromBitnami(folder, false),
  bitnami8: (folder) => fromBitnami(folder, true),
  survivor: lostMajority,
  backup: lostVolumes,
  snapshot: fromSnapshot,
  full: fullVolume,
  password: lostPassword,
  stall: stalledPod,
};

const setup = JSON.parse(process.argv[2]) as Setup;
const waiting = SCENARIOS.filter((name) => setup.only.length === 0 || setup.only.includes(name));
let hasFailed = false;

async function report(error: unknown): Promise<void> {
  hasFailed = true;
  const tails =
    'logs --selector=app.kubernetes.io/instance --all-containers --prefix --ignore-errors --tail=8';
  const looks = ['get pods', 'get events --field-selector=type=Warning', tails];
  const texts = looks.map((line) => kubectl(...line.split(' '), '--request-timeout=20s').catch(String));
  console.error(error, `\n${(await Promise.all(texts)).join('\n')}`);
}

/** A failure does not stop the other scenarios. */
async function playWaiting(): Promise<void> {
  while (waiting.length > 0) {
    const name = waiting.shift()!;
    await inNamespace(name, async () => {
      await PLAYS[name](join(setup.folder, name)).catch(report);
      await kubectl('delete', 'statefulsets', '--all');
    });
  }
}

furnishSandbox(setup.folder);
console.log(`The logs are in ${setup.folder}/var/log.`);
try {
  await step('start a node with kubeadm and etcd', () => startNode(setup));
  await step("change the image line of Kubernetes' store to Quoin", moveStoreToQuoin);
  await Promise.all(Array.from({ length: AT_A_TIME }, playWaiting));
  await step("hand Kubernetes' store back to etcd", moveStoreBack);
} catch (error) {
  await report(error);
}
process.exit(hasFailed ? 1 : 0);
