/** A member's command line: reads the configuration, then prints what was asked for or runs the server. */
import { ConfigError } from '../embed/config/config-error.js';
import { readServerConfig, type ServerCommand } from '../embed/config/server-config.js';
import { SERVER_FLAGS } from '../embed/flags/server-flags.js';
import { JsonLog } from '../node/json-log.js';
import { printVersion } from './print-version.js';
import { runServer } from './run-server.js';

function printHelp(): void {
  console.error('Usage: quoin [flags]');
  console.error('       quoin gateway start [flags]');
  console.error('       quoin grpc-proxy start [flags]');
  for (const spec of SERVER_FLAGS.values()) {
    if (spec.status === 'legacy') continue;
    const fallback = spec.default === '' ? "''" : `'${spec.default}'`;
    const note = spec.status === 'accepted' ? ' The flag is accepted, but has no effect.' : '';
    console.log(
      `  --${spec.name} ${spec.kind === 'bool' ? `(default ${fallback})` : fallback}\n        ${spec.usage}${note}`,
    );
  }
}

function readCommand(): ServerCommand {
  try {
    return readServerConfig(process.argv.slice(2), process.env);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    if (error.isPlain) {
      console.error(error.message);
      if (error.exitCode === 2) console.error('Run "quoin --help" for the flags.');
    } else {
      const log = new JsonLog({ level: 'info', format: 'json', outputs: ['stderr'] });
      log.log('warn', 'failed to verify flags', { error: error.message });
    }
    process.exit(error.exitCode);
  }
}

export async function runMember(): Promise<void> {
  const command = readCommand();
  if (command.kind === 'version') printVersion();
  else if (command.kind === 'help') printHelp();
  else await runServer(command.config, command.flags);
}
