import { DowngradeAction } from '../../../rpc/wire/index.js';
import type { Command } from '../command.js';
import { askDowngrade } from '../downgrade.js';

export const downgradeValidate: Command = {
  operands: '<version>',
  example: 'downgrade validate 3.5',
  run: (call) => askDowngrade(call, 'validate', DowngradeAction.VALIDATE),
};
