import { type LogSink, Reworded } from '../../base/platform/index.ts';

/**
 * SIGTERM and SIGINT shut the server down gracefully; then the signal is raised again, so that the parent
 * process sees the cause (exit code 143 or 130), as with etcd. Signals during the shutdown change nothing.
 */
export function onShutdownSignal(log: LogSink, shutDown: () => Promise<void>): void {
  let stopping = false;
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.removeAllListeners(signal);
    process.on(signal, () => {
      if (stopping) return;
      stopping = true;
      log.log('info', Reworded.SHUTTING_DOWN, {
        signal: signal === 'SIGTERM' ? 'terminated' : 'interrupt',
      });
      shutDown().then(
        () => endBy(signal),
        (error: Error) => {
          log.log('fatal', 'failed to shut down', { error: error.message });
          process.exit(1);
        },
      );
    });
  }
}

function endBy(signal: NodeJS.Signals): void {
  // The kernel ignores a signal that a container's first process sends to itself. etcd exits with 0 there.
  if (process.pid === 1) process.exit(0);
  // A Windows process cannot exit by a signal, so use the code that a Unix shell would report.
  if (process.platform === 'win32') process.exit(signal === 'SIGINT' ? 130 : 143);
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}
