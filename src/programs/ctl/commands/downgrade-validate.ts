import { DowngradeAction } from '../../../rpc/wire/index.ts';
import type { Command } from '../command.ts';
import { askDowngrade } from '../downgrade.ts';

export const downgradeValidate: Command = {
  operands: '<version>',
  example: 'downgrade validate 3.5',
  run: (call) => askDowngrade(call, 'validate', DowngradeAction.VALIDATE),
};
