/**
 * `migrate`: prepares a stopped member's data for another server version. So far all Quoin versions use the
 * same files, whichever etcd API version they serve, so this only checks that the data would start.
 */

import { API_VERSION } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Command, flag } from '../command.ts';
import { DATA_DIR_FLAG, memberFolders, WAL_DIR_FLAG } from '../data-dir/folders.ts';
import { StoppedMember } from '../data-dir/stopped-member.ts';

const MINOR_MIN = 5;
const MINOR = Number(API_VERSION.split('.')[1]);

export const migrate: Command = {
  operands: '',
  example: 'migrate --data-dir /var/lib/quoin --target-version 3.5',
  flags: [
    DATA_DIR_FLAG,
    flag('force', 'bool', false, 'Accepted for compatibility with etcdutl; has no effect'),
    flag('target-version', 'string', '', 'Required. The target version, such as 3.6'),
    WAL_DIR_FLAG,
  ],
  required: ['data-dir', 'target-version'],
  async run(call) {
    const target = call.text('target-version');
    const minor = minorOf(target);
    if (minor > MINOR) {
      throw new CommandError(`cannot create migration plan: version "${target}.0" is not supported`);
    }
    const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const member = await StoppedMember.open(folders, call);
    await member.close();
    call.log.log('info', 'storage version up-to-date', { 'storage-version': target });
  },
};

function minorOf(target: string): number {
  const match = /^(\d+)\.(\d+)$/.exec(target);
  if (match === null) {
    throw badArguments(`wrong target version format, expected "X.Y", got ${JSON.stringify(target)}`);
  }
  const [major, minor] = [Number(match[1]), Number(match[2])];
  if (major < 3 || (major === 3 && minor < MINOR_MIN)) {
    throw badArguments(`target version "${target}" not supported. Minimal "3.${MINOR_MIN}"`);
  }
  return major === 3 ? minor : Number.POSITIVE_INFINITY;
}
