/** Ports that keep the process alive only while a call is open, as `@grpc/grpc-js` does. */
import { clearTimeout, setInterval, setTimeout } from 'node:timers';
import type { Clock } from '../../../base/platform/index.ts';
import type { CallTrace, ClientPorts, Tracer } from '../../../clients/client/index.ts';
import { systemClock } from '../clock.ts';
import { type NodePortsOptions, nodePorts } from './node-ports.ts';

/** Kept from the time of loading, so that fake timers do not affect connections. */
const real = { setTimeout, clearTimeout, setInterval };
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

const connectionClock: Clock = {
  ...systemClock,
  setTimer(ms, fn) {
    const handle = real.setTimeout(fn, Math.min(ms, TIMEOUT_MS_MAX)).unref();
    return { cancel: () => real.clearTimeout(handle) };
  },
};

let openCalls = 0;
let anchor: NodeJS.Timeout | undefined;

const TRACE: CallTrace = {
  metadata: [],
  end() {
    if (--openCalls === 0) anchor?.unref();
  },
};

const tracer: Tracer = {
  begin() {
    if (openCalls++ === 0) (anchor ??= real.setInterval(() => {}, TIMEOUT_MS_MAX)).ref();
    return TRACE;
  },
};

export function idlePorts(options: Pick<NodePortsOptions, 'files' | 'serverName'>): ClientPorts {
  return { ...nodePorts({ ...options, tracer, isUnref: true }), connectionClock };
}
