/** A thread with a delaying relay in front of each member's peer port. On the clients' thread, their work would lengthen the round trip. */
import { parentPort, workerData } from 'node:worker_threads';
import { TcpRelay, withLatency } from '../../tests/support/harness/tcp-relay.ts';

/** Without a target, the relay at the port is closed. The thread answers each command. */
export interface LinkCommand {
  readonly port: number;
  readonly targetPort?: number;
}

const relays = new Map<number, TcpRelay>();

parentPort!.on('message', async ({ port, targetPort }: LinkCommand) => {
  if (targetPort === undefined) relays.get(port)!.close();
  else relays.set(port, await TcpRelay.open(targetPort, { port, ...withLatency(workerData) }));
  parentPort!.postMessage(port);
});
