import { DowngradeAction } from '../../../rpc/wire/index.js';
import type { Command } from '../command.js';
import { askDowngrade } from '../downgrade.js';

export const downgradeEnable: Command = {
  operands: '<version>',
  example: 'downgrade enable 3.5',
  run: (call) => askDowngrade(call, 'enable', DowngradeAction.ENABLE),
};
