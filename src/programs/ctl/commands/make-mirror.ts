import { connectRpc } from '../../../host/node/client/rpc-client.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { checkUsable, listedEndpoints, tlsOf, userOf } from '../connection.ts';
import { Mirror, type MirrorOptions } from '../mirror.ts';

/** A ping waits behind the request that is being sent, and the largest takes this long at 400 kbit/s. */
const PING_TIMEOUT_MS = 30_000;

export const makeMirror: Command = {
  operands: '<destination>',
  example: 'make-mirror --prefix config/ 10.0.0.9:2379',
  flags: [
    option('prefix', 'string', '', 'Mirror only the keys with this prefix'),
    option('dest-prefix', 'string', '', 'Prefix that replaces --prefix at the destination'),
    option('no-dest-prefix', 'bool', false, 'Remove --prefix from the keys at the destination'),
    option('rev', 'int', 0, 'Skip the initial copy, and mirror the changes from this revision on'),
    option(
      'keep',
      'bool',
      false,
      'Start although the destination has keys that the source lacks, and leave them',
    ),
    option(
      'prune',
      'bool',
      false,
      'Before the initial copy, delete the keys below the destination prefix that the source lacks',
    ),
    option(
      'max-txn-ops',
      'uint',
      128,
      'Maximum number of operations in a transaction; if set, larger transactions of the source are split',
    ),
    option('dest-user', 'string', '', 'User for the destination, as NAME or NAME:PASSWORD'),
    option(
      'dest-password',
      'string',
      '',
      'Password for the destination; --dest-user must then be only a name',
    ),
    option('dest-cacert', 'string', '', 'CA bundle (PEM) used to verify the destination'),
    option('dest-cert', 'string', '', 'Client certificate (PEM) for the destination'),
    option('dest-key', 'string', '', 'Private key (PEM) for --dest-cert'),
    option(
      'dest-insecure-transport',
      'bool',
      true,
      'Connect without TLS unless an endpoint or a flag requires it',
    ),
  ],
  async run(call) {
    const [destination] = call.args;
    if (destination === undefined || call.args.length > 1) {
      throw badArguments('make-mirror takes one destination argument');
    }
    if (call.text('dest-prefix') !== '' && call.is('no-dest-prefix')) {
      throw badArguments('`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one');
    }
    if (
      call.isGiven('dest-prefix') &&
      call.text('prefix') !== '' &&
      call.text('dest-prefix') === '' &&
      !call.is('no-dest-prefix')
    )
      call.terminal.note(
        'Warning: --dest-prefix is empty, so the keys keep their prefix. --no-dest-prefix removes it.',
      );
    const extraKeys = extraKeysOf(call);
    if (call.isGiven('prefix') && call.text('prefix') === '')
      call.terminal.note(
        'Warning: --prefix is empty, so all keys are mirrored. Leave it out if that is meant.',
      );
    const source = await call.connect();
    const target = await connectTo(call, destination);
    const progress = call.terminal.openProgress();
    try {
      const mirror = new Mirror(source, target, {
        prefix: call.text('prefix'),
        targetPrefix: targetPrefix(call),
        operationsMax: call.isGiven('max-txn-ops') ? Math.max(1, call.number('max-txn-ops')) : undefined,
        extraKeys,
        progress,
        note(line) {
          progress?.clear();
          call.terminal.note(line);
        },
        report(keys) {
          progress?.clear();
          call.say(String(keys));
        },
      });
      await call.terminal.beforeSignalEnds(mirror.run(call.number('rev')), () => mirror.noteStopping());
    } finally {
      target.close();
    }
  },
};

function targetPrefix(call: Call): string {
  if (call.is('no-dest-prefix')) return '';
  return call.text('dest-prefix') || call.text('prefix');
}

function extraKeysOf(call: Call): MirrorOptions['extraKeys'] {
  const isResumed = call.number('rev') > 0;
  if (!call.is('prune')) return call.is('keep') || isResumed ? 'keep' : 'refuse';
  if (call.is('keep'))
    throw badArguments('`--keep` and `--prune` cannot be set at the same time, choose one');
  if (isResumed)
    throw badArguments('--prune belongs to the initial copy, which --rev skips: leave out one of them');
  if (targetPrefix(call) === '') {
    throw badArguments(
      '--prune would apply to every key of the destination. Limit it with --prefix or --dest-prefix, or delete the keys yourself.',
    );
  }
  // An unset shell variable would change which keys count as extra.
  const empty = ['prefix', 'dest-prefix'].find((flag) => call.isGiven(flag) && call.text(flag) === '');
  if (empty !== undefined) {
    throw badArguments(
      `--${empty} is empty, so --prune could delete the wrong keys. Name a prefix, or leave out --${empty}.`,
    );
  }
  return 'prune';
}

async function connectTo(call: Call, destination: string) {
  const files = {
    cert: call.text('dest-cert'),
    key: call.text('dest-key'),
    cacert: call.text('dest-cacert'),
  };
  const needsTls = Object.values(files).some((file) => file !== '') || !call.is('dest-insecure-transport');
  const ask = (): Promise<string> => call.terminal.readPassword('Destination Password: ');
  const user = await userOf(call.text('dest-user'), call.text('dest-password'), ask);
  const tls = needsTls ? tlsOf(files, false) : undefined;
  if (tls !== undefined) await checkUsable(tls);
  return connectRpc({
    endpoints: listedEndpoints(destination.split(',')),
    openTelemetry: false,
    pingTimeoutMs: call.isGiven('keepalive-timeout')
      ? call.number('keepalive-timeout') || Infinity
      : PING_TIMEOUT_MS,
    ...(user === undefined ? {} : { user }),
    ...(tls === undefined ? {} : { tls }),
  });
}
