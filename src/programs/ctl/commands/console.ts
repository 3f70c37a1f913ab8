import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { Console, consoleHandler, offeredLine, type Source } from '../../../admin/console/index.ts';
import { respondingAt } from '../../../admin/doctor/index.ts';
import type { LogSink } from '../../../base/platform/index.ts';
import { printable } from '../../../base/stdx/index.ts';
import { readPage } from '../../../host/node/http/asset-folder.ts';
import { createHttpServer } from '../../../host/node/http/http-server.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { certificateUserOf, checkAtStart, standingOf } from '../console/login.ts';
import { Observations } from '../console/observations.ts';
import { userOf } from '../inspection.ts';
import { openProbe } from '../observe/open-probe.ts';

const PORT_MAX = 65_535;
/** A member that takes longer to report its status is shown as silent. */
const PROBE_TIMEOUT_MS = 1000;

export const consoleCommand: Command = {
  operands: '',
  example: 'console --endpoints=127.0.0.1:2379',
  flags: [
    option('port', 'uint', 0, 'Port to listen on at 127.0.0.1; 0 picks a free one'),
    option('write', 'bool', false, 'Allow changes to keys and members'),
    option(
      'mask',
      'strings',
      [],
      'Prefixes whose values are hidden until they are revealed; * matches anything',
    ),
  ],
  async run(call) {
    if (call.args.length > 0) throw badArguments('console takes no arguments');
    if (call.number('port') > PORT_MAX) throw badArguments(`--port must be at most ${PORT_MAX}`);
    const source = await sourceOf(call);
    const log: LogSink = {
      log: (_level, message, fields) =>
        call.terminal.note(printable(`${new Date().toISOString()} ${message} ${JSON.stringify(fields)}`)),
    };
    const link = (): string =>
      `http://127.0.0.1:${(server.address() as AddressInfo).port}/#code=${console.sessions.code}`;
    const onNewCode = (): void => call.say(`The next link: ${link()}`);
    const console = new Console({
      mayWrite: call.is('write'),
      masks: call.list('mask'),
      log,
      isLoopback: true,
      onNewCode,
    });
    const server = createHttpServer(consoleHandler({ console, source, readPage, hosts: [] }));
    try {
      await once(server.listen(call.number('port'), '127.0.0.1'), 'listening');
    } catch (error) {
      throw new CommandError((error as Error).message);
    }
    const stopFollowing = console.follow(source);
    const stop = call.terminal.stopSignal();
    call.say(`Console: ${link()}`);
    call.terminal.note(
      `The link works once. ${call.is('write') ? 'Changes are allowed' : 'Add --write to allow changes'}. Press Ctrl-C to stop.`,
    );
    if (!stop.aborted) await once(stop, 'abort');
    stopFollowing();
    server.close();
    server.closeAllConnections();
  },
};

async function sourceOf(call: Call): Promise<Source> {
  const client = await call.connect();
  const { rpc } = client;
  await checkAtStart(call, client);
  const probe = await openProbe(call, PROBE_TIMEOUT_MS);
  const observations = new Observations(probe, await call.endpoints(false), () => standingOf(rpc));
  const settings = await connectionSettings(call);
  return {
    user: userOf(call),
    certificateUser: certificateUserOf(call),
    observe: () => observations.next(),
    rpcsOf: () => rpc,
    optionsFor: (member) => member.status && call.only(respondingAt(member)),
    lineOf: (command) => offeredLine(settings, command),
  };
}

/**
 * What another shell, in another directory and with other environment variables, needs to reach this cluster. It has no
 * password.
 */
async function connectionSettings(call: Call): Promise<Record<string, string | undefined>> {
  const files = ['cluster-file', 'cacert', 'cert', 'key'].filter(
    (flag) => !['', '-'].includes(call.text(flag)),
  );
  const switches = ['insecure-transport', 'insecure-skip-tls-verify'].filter((flag) => call.isGiven(flag));
  return {
    endpoints: (await call.endpoints(false)).join(','),
    ...Object.fromEntries(files.map((flag) => [flag, resolve(call.text(flag))])),
    ...Object.fromEntries(switches.map((flag) => [flag, String(call.is(flag))])),
    user: call.isGiven('user') || call.isGiven('password') ? userOf(call) : undefined,
  };
}
