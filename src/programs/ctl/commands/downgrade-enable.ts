import { DowngradeAction } from '../../../rpc/wire/index.ts';
import type { Command } from '../command.ts';
import { askDowngrade } from '../downgrade.ts';

export const downgradeEnable: Command = {
  operands: '<version>',
  example: 'downgrade enable 3.5',
  run: (call) => askDowngrade(call, 'enable', DowngradeAction.ENABLE),
};
