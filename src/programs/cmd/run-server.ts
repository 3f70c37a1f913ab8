/** The server as a program: its log, its shutdown signals and its exit code. */

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { MemoryPlan } from '../../base/memory/index.ts';
import { must } from '../../base/stdx/index.ts';
import type { ResolvedFlags } from '../../host/config/resolved-flags.ts';
import type { ServerConfig } from '../../host/config/server-config.ts';
import { layoutOf } from '../../host/data-dir/takeover/layout.ts';
import { restartOnDatabaseFault } from '../../host/embed/database-fault.ts';
import { Server } from '../../host/embed/server.ts';
import { JsonLog, LogOutputError } from '../../host/node/json-log.ts';
import { quietLmdbErrors } from '../../host/node/lmdb/quiet-errors.ts';
import { guardMemory } from '../../host/node/runtime/memory-guard.ts';
import { followPlan } from '../../host/node/runtime/memory-limit.ts';
import { paceOldGeneration } from '../../host/node/runtime/old-generation.ts';
import { postponeOptimizer, skipOptimizerFor } from '../../host/node/runtime/optimizer.ts';
import { returnSpareMemory } from '../../host/node/runtime/spare-memory.ts';
import { collectYoungBuffers } from '../../host/node/runtime/young-buffers.ts';
import { boundYoungGeneration } from '../../host/node/runtime/young-generation.ts';
import { notifyServiceManager } from '../../host/node/service-manager.ts';
import { openReadableLog } from '../tool/terminal-log.ts';
import { printNextSteps } from './next-steps.ts';
import { onShutdownSignal } from './signals.ts';
import { welcomeLines } from './welcome.ts';

/** Opens the log, or prints the reason and exits. */
function openLog(config: ServerConfig, flags: ResolvedFlags): ReturnType<typeof openReadableLog> {
  const open = (outputs: readonly string[]): ReturnType<typeof openReadableLog> => {
    const options = {
      level: config.logLevel,
      format: config.logFormat,
      rotation: config.logRotation,
      outputs,
    };
    if (flags.isSet('log-format')) return { log: new JsonLog(options), terminal: undefined };
    return openReadableLog(options, flags.isSet('log-level') && ['debug', 'info'].includes(config.logLevel));
  };
  try {
    return open(config.logOutputs);
  } catch (error) {
    if (!(error instanceof LogOutputError)) throw error;
    open(['stderr']).log.log('fatal', 'failed to start', { error: error.message });
    process.exit(1);
  }
}

/** The start reports why a database cannot be read. */
function databaseBytes({ dataDir }: ServerConfig): number {
  try {
    return statSync(layoutOf(dataDir).backendPath).size;
  } catch {
    return 0;
  }
}

/** Makes V8 and the allocator follow the plan. */
function tuneRuntime(config: ServerConfig, server: Server): void {
  const withoutMember = followPlan(config.memoryLimitBytes);
  const plan = (): MemoryPlan => server.memoryPlan ?? withoutMember();
  boundYoungGeneration(() => plan().youngHalfBytes);
  paceOldGeneration(() => plan().memoryBytes);
  collectYoungBuffers();
  returnSpareMemory();
  guardMemory(plan);
  skipOptimizerFor(databaseBytes(config));
}

/** Resolves once the member serves. The process exits on a signal or a fatal error. */
export async function runServer(config: ServerConfig, flags: ResolvedFlags): Promise<void> {
  const { log, terminal } = openLog(config, flags);
  // The start has long steps without the event loop, and its log must tell how far it came if it is killed.
  log.setMayBlock(true);
  for (const note of [...flags.notes, ...config.notes]) log.log(note.level, note.message, note.fields);
  const server: Server = new Server({
    config,
    log,
    onStandby: () => void notifyServiceManager('READY=1', log),
    onFailure: ({ name, message, stack }) => {
      log.log('fatal', 'the member cannot go on', {
        error: message,
        ...(name !== 'DataDirError' && { stacktrace: stack }),
      });
      process.exit(1);
    },
  });
  quietLmdbErrors();
  tuneRuntime(config, server);
  let isStopping = false;
  onShutdownSignal(log, async () => {
    isStopping = true;
    if (server.isServing) await notifyServiceManager('STOPPING=1', log);
    await server.close();
    await log.close();
  });
  try {
    await server.start();
  } catch (error) {
    log.log('fatal', 'failed to start', { error: (error as Error).message });
    process.exit(1);
  }
  log.setMayBlock(false);
  void server.ended.then((end) => {
    // After a failure the process has already exited, and after a signal the signal handler exits.
    if (end.kind === 'removed') process.exit(0);
  });
  if (!server.isServing) return;
  postponeOptimizer(() => server.operationCount);
  await notifyServiceManager('READY=1', log);
  // Until now the check of the file at startup has protected lmdb.
  restartOnDatabaseFault(
    must(server.folders, 'a member that serves has opened its files'),
    log,
    () => isStopping,
  );
  if (terminal !== undefined) terminal.started(welcomeLines(config, server.clientUrls, terminal.consoleLink));
  else if (process.env['QUOIN_NEXT_STEPS'] === '1')
    printNextSteps(config, resolve(config.dataDir), server.consoleLink);
}
