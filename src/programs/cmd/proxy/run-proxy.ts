/**
 * `quoin gateway` and `quoin grpc-proxy` as programs: their log, the signals that stop them, and their exit
 * codes.
 */

import type { LogSink } from '../../../base/platform/index.ts';
import { withoutPasswords } from '../../../base/stdx/index.ts';
import { guardMemory } from '../../../host/node/runtime/memory-guard.ts';
import { followPlan } from '../../../host/node/runtime/memory-limit.ts';
import { paceOldGeneration } from '../../../host/node/runtime/old-generation.ts';
import { boundYoungGeneration } from '../../../host/node/runtime/young-generation.ts';
import { notifyServiceManager } from '../../../host/node/service-manager.ts';
import { showSourcesInCrashes } from '../../../host/node/source-lines.ts';
import { openReadableLog } from '../../tool/terminal-log.ts';
import { onShutdownSignal } from '../signals.ts';
import { CommandLineError, type ProxyCommand, readCommandLine, type Settings } from './command-line.ts';
import { GATEWAY } from './gateway-command.ts';
import { GRPC_PROXY } from './grpc-proxy-command.ts';
import { noteEmptyProtections } from './ignored-flags.ts';
import { runGateway } from './run-gateway.ts';
import { runGrpcProxy } from './run-grpc-proxy.ts';

interface Program {
  readonly command: ProxyCommand;
  /** Resolves with a stop function once it serves. */
  run(settings: Settings, log: LogSink): Promise<() => Promise<void>>;
}

const PROGRAMS: readonly Program[] = [
  { command: GATEWAY, run: runGateway },
  { command: GRPC_PROXY, run: runGrpcProxy },
];

/** Resolves once the proxy serves, or there was nothing to serve. */
export async function runProxy([name, ...argv]: readonly string[]): Promise<void> {
  showSourcesInCrashes();
  const { command, run } = PROGRAMS.find((program) => program.command.name === name)!;
  try {
    const settings = readCommandLine(command, argv);
    if (typeof settings === 'string') {
      console.log(settings);
      return;
    }
    await start(settings, run);
  } catch (error) {
    console.error(`Error: ${withoutPasswords((error as Error).message)}`);
    if (error instanceof CommandLineError) console.error(`Run "quoin ${name} start --help" for the flags.`);
    process.exit(1);
  }
}

async function start(settings: Settings, run: Program['run']): Promise<void> {
  const plan = followPlan();
  boundYoungGeneration(() => plan().youngHalfBytes);
  paceOldGeneration(() => plan().memoryBytes);
  guardMemory(plan);
  const level = settings.isOn('debug') ? 'debug' : 'info';
  const { log } = openReadableLog(
    { level, format: 'json', outputs: ['stderr'], mask: withoutPasswords },
    true,
  );
  noteEmptyProtections(settings, log);
  const close = await run(settings, log);
  onShutdownSignal(log, async () => {
    await notifyServiceManager('STOPPING=1', log);
    await close();
    await log.close();
  });
  await notifyServiceManager('READY=1', log);
}
