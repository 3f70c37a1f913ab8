/** A member's command line: reads the configuration, then prints what was asked for or runs the server. */

import { isatty } from 'node:tty';
import { printable, withoutPasswords } from '../../base/stdx/index.ts';
import { ConfigError } from '../../host/config/config-error.ts';
import { loadServerConfig, type ServerCommand } from '../../host/config/server-config.ts';
import { JsonLog } from '../../host/node/json-log.ts';
import { showSourcesInCrashes } from '../../host/node/source-lines.ts';
import { printVersion } from './print-version.ts';
import { runServer } from './run-server.ts';
import { serverHelp } from './server-help.ts';

/** The configuration could not be read, so this looks at the words themselves. */
function namesLogFormat(): boolean {
  const { ETCD_LOG_FORMAT, QUOIN_LOG_FORMAT } = process.env;
  return (
    Boolean(ETCD_LOG_FORMAT || QUOIN_LOG_FORMAT) || process.argv.some((word) => /^--?log-format\b/.test(word))
  );
}

async function readCommand(): Promise<ServerCommand> {
  try {
    return await loadServerConfig(process.argv.slice(2), process.env);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const message = withoutPasswords(error.message);
    const isReadable = isatty(2) && !namesLogFormat();
    if (isReadable || error.isPlain) {
      console.error(isReadable ? message.split('\n').map(printable).join('\n') : message);
      if (error.exitCode === 2 || !error.isPlain) console.error('Run "quoin --help" for the flags.');
    } else {
      const log = new JsonLog({ level: 'info', format: 'json', outputs: ['stderr'] });
      log.log('warn', 'failed to verify flags', { error: message });
    }
    process.exit(error.exitCode);
  }
}

export async function runMember(): Promise<void> {
  showSourcesInCrashes();
  const command = await readCommand();
  if (command.kind === 'version') printVersion();
  else if (command.kind === 'help') console.log(serverHelp());
  else await runServer(command.config, command.flags);
}
