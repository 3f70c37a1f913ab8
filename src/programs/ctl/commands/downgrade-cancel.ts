import { DowngradeAction } from '../../../rpc/wire/index.ts';
import type { Command } from '../command.ts';
import { askDowngrade } from '../downgrade.ts';

export const downgradeCancel: Command = {
  operands: '',
  example: 'downgrade cancel',
  run: (call) => askDowngrade(call, 'cancel', DowngradeAction.CANCEL),
};
