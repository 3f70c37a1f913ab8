import { AlarmAction } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { alarmView } from '../print/alarm-view.ts';

export const alarmDisarm: Command = {
  operands: '',
  example: 'alarm disarm',
  async run(call) {
    if (call.args.length > 0) throw badArguments('alarm disarm command accepts no arguments');
    const { maintenance } = (await call.connect()).rpc;
    const ended = [];
    // A request names one alarm of one member.
    for (const raised of (await maintenance.alarm({})).alarms) {
      ended.push(...(await maintenance.alarm({ ...raised, action: AlarmAction.DEACTIVATE })).alarms);
    }
    call.print(alarmView({ header: undefined, alarms: ended }));
  },
};
