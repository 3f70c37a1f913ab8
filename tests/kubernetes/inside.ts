/** Runs within the namespaces that `main.ts` has made. */
import { chartLife } from './chart-life.js';
import { kubectl, step } from './commands.js';
import { fromBitnami } from './from-bitnami.js';
import { moveStoreBack, moveStoreToQuoin } from './kubeadm-store.js';
import { startNode } from './node.js';
import { furnishSandbox, type Setup } from './sandbox.js';

const setup = JSON.parse(process.argv[2]) as Setup;
const isChosen = (name: string): boolean => setup.only.length === 0 || setup.only.includes(name);

furnishSandbox(setup.folder);
console.log(`The logs are in ${setup.folder}/var/log.`);
try {
  await step('start a node with kubeadm and etcd', () => startNode(setup));
  await step("change the image line of Kubernetes' store to Quoin", moveStoreToQuoin);
  if (isChosen('chart')) await chartLife();
  if (isChosen('bitnami')) await fromBitnami(setup.folder);
  await step("hand Kubernetes' store back to etcd", moveStoreBack);
  process.exit(0);
} catch (error) {
  console.error(error);
  for (const kind of ['pods', 'events'])
    console.error(await kubectl('get', kind, '--request-timeout=20s').catch(String));
  process.exit(1);
}
