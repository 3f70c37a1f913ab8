import { badArguments, type Command } from '../command.ts';
import { alarmView } from '../print/alarm-view.ts';

export const alarmList: Command = {
  operands: '',
  example: 'alarm list',
  async run(call) {
    if (call.args.length > 0) throw badArguments('alarm list command accepts no arguments');
    const { maintenance } = (await call.connect()).rpc;
    call.print(alarmView(await maintenance.alarm({})));
  },
};
