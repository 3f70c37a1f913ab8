import { DowngradeAction } from '../../../rpc/wire/index.js';
import type { Command } from '../command.js';
import { askDowngrade } from '../downgrade.js';

export const downgradeCancel: Command = {
  operands: '',
  example: 'downgrade cancel',
  run: (call) => askDowngrade(call, 'cancel', DowngradeAction.CANCEL),
};
