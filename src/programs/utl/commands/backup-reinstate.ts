/** `backup reinstate`: withdraws the records that a restore has replaced a cluster. */
import { timeText } from '../../../base/platform/index.ts';
import { backupKeysOf, recordKeysOf } from '../../../host/cluster-file/index.ts';
import { withKeys } from '../../../host/node/backup/open-archive.ts';
import { replacementsOf, withdrawReplacement } from '../../../member/backup/index.ts';
import { ARCHIVE_FLAGS, withArchive } from '../../tool/archive-flags.ts';
import { toolFileOf } from '../../tool/cluster-file-flag.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Command } from '../command.ts';

export const backupReinstate: Command = {
  operands: '--cluster-file {file of the replaced cluster}',
  example: 'backup reinstate --cluster-file /etc/quoin/cluster.quoin',
  flags: ARCHIVE_FLAGS.filter(({ name }) => ['from', 'backup-credentials'].includes(name)),
  async run(call) {
    const file = toolFileOf(call, process.env).cluster;
    if (file === undefined || call.args.length > 0)
      throw badArguments('backup reinstate takes no arguments, and needs the --cluster-file of an old host');
    await withArchive(call, process.env, async ({ store }) => {
      const archive = withKeys(store, recordKeysOf(file));
      const records = await replacementsOf(archive, withKeys(store, backupKeysOf(file)), file.token);
      if (records.length === 0) {
        throw new CommandError(
          `${store.url} has no record that this cluster has been replaced. Give the cluster file of a host that reports the record`,
        );
      }
      for (const record of records.filter(({ isWithdrawn }) => !isWithdrawn)) {
        await withdrawReplacement(archive, record);
        console.log(`Withdrew the record of the restore at ${timeText(record.time)} on ${record.peerUrl}.`);
      }
      console.log(
        'The cluster of this file may serve, and its stopped members resume within seconds. Stop the restored cluster, or both will accept writes. Then delete its timeline, which "backup list" shows, with "backup prune --timeline".',
      );
    });
  },
};
