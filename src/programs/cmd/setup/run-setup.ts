/**
 * `quoin init` and `quoin join`, which make this host a member of a cluster that has one secret, and `quoin rotate`,
 * which replaces that secret (docs/decisions/0026-one-secret.md). This file has their flags. Read `init.ts` and `join.ts` next.
 */
import { Arguments } from '../../../base/flags/arguments.ts';
import { flagLines, parseToolFlags, type ToolFlag, ToolFlagError } from '../../../base/flags/index.ts';
import { printable, withoutPasswords } from '../../../base/stdx/index.ts';
import { ClusterFileError } from '../../../host/cluster-file/index.ts';
import { ConfigError } from '../../../host/config/config-error.ts';
import { CredentialsError } from '../../../host/node/backup/credentials-file.ts';
import { BackupError } from '../../../member/backup/index.ts';
import { TARGET_FLAGS } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { init } from './init.ts';
import { join } from './join.ts';
import { rotate } from './rotate.ts';

const flag = (name: string, kind: ToolFlag['kind'], usage: string): ToolFlag => {
  const empty = kind === 'bool' ? false : kind === 'string' ? '' : kind === 'uint' ? 0 : [];
  return { name, kind, short: '', default: empty, usage };
};

const HOST_FLAGS = [
  flag(
    'address',
    'strings',
    'IP address or name of this host; repeat it for more, of which members use the first. HOST:PORT moves the three ports from 2379',
  ),
  flag(
    'tls-san',
    'strings',
    'Further name or IP address for the certificates, such as that of a load balancer; repeat it for more. Hosts that join copy it',
  ),
  flag('name', 'string', 'Name of the member (default: the name of the host)'),
  flag(
    'config-dir',
    'string',
    'Directory for quoin.yml, which may be prepared, cluster.quoin and ca.crt (default /etc/quoin for root, else ~/.config/quoin)',
  ),
  flag('data-dir', 'string', 'Data directory (default /var/lib/quoin for root, else ~/.local/share/quoin)'),
  flag('backup-credentials', 'string', 'File with the AWS_ variables that give access to the bucket'),
];

export const SETUP_COMMANDS = {
  init: {
    summary: 'Creates a cluster with TLS and passwords on this host, or restores one.',
    usage: 'quoin init --address ADDRESS [flags]',
    run: init,
    flags: [
      ...HOST_FLAGS,
      flag(
        'backup-url',
        'string',
        'Directory or s3://BUCKET/PREFIX for a continuous backup (default when restoring: that of the cluster file)',
      ),
      flag('restore-from', 'string', 'Backup or snapshot file from which to restore the data'),
      flag(
        'cluster-file',
        'string',
        'File of the cluster that is restored, or - for standard input; without it the result is a copy with its own secret',
      ),
      flag(
        'backup-key-file',
        'string',
        "Further key with which to read the old backup (default: that of this host's settings)",
      ),
      flag('new-secret', 'bool', 'Replace the secret of the cluster that is restored'),
      flag(
        'restore-bump-revision',
        'uint',
        'How much to raise the revision of a snapshot file (default: above all in the old backup, and at least a billion)',
      ),
      flag('timeline', 'string', 'Timeline to restore, as `quoinutl backup list` shows it'),
      ...TARGET_FLAGS,
      flag('go-back', 'bool', 'Restore even if this host has a preserved copy with later changes'),
      flag('no-wait', 'bool', 'Do not wait up to 75 s for a sign of life from the old cluster in its backup'),
    ],
  },
  join: {
    summary: 'Adds this host to a cluster that "quoin init" has created.',
    usage: 'quoin join --address ADDRESS --cluster-file FILE [flags]',
    run: join,
    flags: [
      ...HOST_FLAGS,
      flag('cluster-file', 'string', 'The file cluster.quoin of any member, or - for standard input'),
      flag(
        'endpoints',
        'strings',
        'Client addresses of running members, in place of those in the cluster file',
      ),
    ],
  },
  rotate: {
    summary: `Replaces the secret of the cluster while it serves. Take each step on all hosts before the next:
  trust     accepts the new secret beside the old one
  present   uses the new secret for certificates and the backup
  drop      refuses the old secret`,
    usage: 'quoin rotate trust|present|drop [flags]',
    run: rotate,
    flags: [
      flag(
        'cluster-file',
        'string',
        'For trust: the file from "quoinctl cluster-file --new-secret", or - for standard input',
      ),
      flag('yes', 'bool', 'Confirm that the applications are ready for the step'),
      ...HOST_FLAGS.filter(({ name }) => name === 'config-dir'),
    ],
  },
};

export async function runSetup([name, ...words]: readonly string[]): Promise<never> {
  const { summary, usage, flags, run } = SETUP_COMMANDS[name as keyof typeof SETUP_COMMANDS];
  try {
    const parsed = parseToolFlags(flags, words);
    const given = new Arguments(parsed);
    const empty = flags.find(
      (each) => given.isGiven(each.name) && String(parsed.values.get(each.name)) === '',
    );
    if (parsed.help) console.log(`${summary}\n\nUsage: ${usage}\n\n${flagLines(flags)}`);
    else if (given.args.length > 0 && name !== 'rotate') throw new ToolFlagError(`${name} takes only flags`);
    // An empty variable in a script must not select a default. Only a restore can do without the backup of its file.
    else if (empty !== undefined && !(empty.name === 'backup-url' && given.isGiven('restore-from')))
      throw new ToolFlagError(`--${empty.name} is empty`);
    else await run(given);
  } catch (error) {
    const isExpected = [
      CommandError,
      ToolFlagError,
      ClusterFileError,
      ConfigError,
      CredentialsError,
      BackupError,
    ].some((kind) => error instanceof kind);
    if (!isExpected && !('syscall' in (error as Error))) throw error;
    const text = withoutPasswords((error as Error).message)
      .split('\n')
      .map(printable)
      .join('\n');
    console.error(`Error: ${text}${error instanceof ToolFlagError ? `\nUsage: ${usage}` : ''}`);
    process.exit(error instanceof ToolFlagError ? 2 : 1);
  }
  process.exit(0);
}
