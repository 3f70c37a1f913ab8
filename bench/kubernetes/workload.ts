/** The objects and the requests of a modest cluster. Their sizes and shares are assumed, but the API server encodes and stores them. */
import { Prng } from '../../src/base/stdx/index.ts';

export const PODS = '/api/v1/namespaces/default/pods';
const EVENTS = '/api/v1/namespaces/default/events';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/default/leases';

type Request = [method: string, path: string, body?: object];

const several = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));

export class Workload {
  readonly #random: Prng;
  readonly #nodes: number;
  /** The pods with numbers from the first to before the second exist. */
  #firstPod = 0;
  #nextPod = 0;
  #requests = 0;

  constructor(seed: number, nodes: number) {
    this.#random = new Prng(seed);
    this.#nodes = nodes;
  }

  /** Creates the nodes with their leases, and the pods. */
  *fill(pods: number): Generator<Request> {
    for (let number = 0; number < this.#nodes; number++) {
      const name = `node-${number}`;
      yield ['POST', '/api/v1/nodes', this.#node(name)];
      yield ['POST', LEASES, { metadata: { name }, spec: { holderIdentity: name } }];
    }
    while (this.#nextPod < pods) yield this.#createPod();
  }

  /** Of ten requests, three renew a node's lease, four report a pod's status, and one each creates a pod, deletes one and records an event. */
  next(): Request {
    const number = this.#requests++;
    const now = new Date().toISOString();
    const turn = number % 10;
    if (turn < 3)
      return [
        'PATCH',
        `${LEASES}/node-${number % this.#nodes}`,
        { spec: { renewTime: now.replace('Z', '000Z') } },
      ];
    if (turn === 3) return this.#createPod();
    if (turn === 4) return ['DELETE', `${PODS}/pod-${this.#firstPod++}?gracePeriodSeconds=0`];
    // The oldest pods may be about to go, and the newest may not have arrived yet.
    const quarter = Math.floor((this.#nextPod - this.#firstPod) / 4);
    const name = `pod-${this.#firstPod + quarter + this.#random.below(2 * quarter + 1)}`;
    if (turn === 5) {
      const involvedObject = { namespace: 'default', kind: 'Pod', name };
      return [
        'POST',
        EVENTS,
        { metadata: { name: `event-${number}` }, involvedObject, message: this.#text(120) },
      ];
    }
    const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: now }];
    return ['PATCH', `${PODS}/${name}/status`, { status: { message: this.#text(20), conditions } }];
  }

  #text(length: number): string {
    return this.#random.bytes(length).toHex().slice(0, length);
  }

  #node(name: string): object {
    const image = () => {
      const repository = `images.example/${this.#text(20)}`;
      return {
        names: [`${repository}@sha256:${this.#text(64)}`, `${repository}:1`],
        sizeBytes: this.#random.below(1e9),
      };
    };
    const labels = Object.fromEntries(several(12, (at) => [`node.example/label-${at}`, this.#text(12)]));
    return { metadata: { name, labels }, status: { images: several(35, image) } };
  }

  #createPod(): Request {
    const number = this.#nextPod++;
    const container = (at: number) => ({
      name: `container-${at}`,
      image: `images.example/${this.#text(20)}:1`,
      ports: [{ containerPort: 8000 + at }],
      env: several(this.#random.between(4, 19), (each) => ({
        name: `VARIABLE_${each}`,
        value: this.#text(24),
      })),
      resources: { requests: { cpu: '100m', memory: '128Mi' } },
    });
    const metadata = {
      name: `pod-${number}`,
      labels: { app: this.#text(10), version: this.#text(10) },
      annotations: { description: this.#text(this.#random.between(100, 1000)) },
    };
    const spec = {
      nodeName: `node-${number % this.#nodes}`,
      containers: several(this.#random.between(1, 2), container),
    };
    return ['POST', PODS, { metadata, spec }];
  }
}
