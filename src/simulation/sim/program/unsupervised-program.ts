/** The process behind old links of the Raft Lab. It opens its member once, and exits at any failure. */
import { Closing } from '../../../member/lifecycle/index.js';
import type { FirstStart } from '../host-parts.js';
import { SimHttp } from '../network/sim-http.js';
import type { Program } from './program.js';
import type { ProgramHost } from './program-host.js';

export class UnsupervisedProgram implements Program {
  readonly #host: ProgramHost;
  readonly #flags: FirstStart;
  #isDead = false;

  constructor(host: ProgramHost, flags: FirstStart) {
    this.#host = host;
    this.#flags = flags;
  }

  start(): void {
    this.#run().catch((error: Error) => {
      if (!this.#isDead) this.#host.failStart(error, this.#flags);
    });
  }

  async #run(): Promise<void> {
    const host = this.#host;
    const { network, hostAt, protocol } = host.parts;
    const events = { onFatal: (error: Error) => host.fail(error), onRemoved: () => host.exitRemoved() };
    const http = new SimHttp(network, host, hostAt, protocol === 'etcd');
    // This process closes its member by itself.
    const start = { events, http, closing: new Closing(), closePeerPort() {} };
    const opened = await host.openMember(this.#flags, { start });
    await opened?.member.start();
    if (!this.#isDead) host.serve();
  }

  async stop(): Promise<void> {
    const opened = this.#host.process;
    await opened?.member.handOver();
    await opened?.member.stop();
    await opened?.wal.close();
    await opened?.backend.close();
  }

  die(): void {
    this.#isDead = true;
  }
}
