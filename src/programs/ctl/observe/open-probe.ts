import type { Call } from '../command.ts';
import { Probe } from './probe.ts';

/** Creates a probe with the connection settings of the command line. */
export async function openProbe(call: Call, timeoutMs = call.number('command-timeout')): Promise<Probe> {
  return new Probe({
    client: await call.connect(),
    http: await call.http(),
    addressOf: (endpoint) => call.only(endpoint).endpoint,
    mayAsk: await call.mayAsk(),
    timeoutMs,
    certificateFiles: ['cert', 'cacert'].map((flag) => call.text(flag)).filter((path) => path !== ''),
  });
}
