/** Prints alarms that are raised, or that were disarmed. */
import { AlarmResponse, AlarmType } from '../../../rpc/wire/index.ts';
import { field, headerFields } from './fields.ts';
import { messageFormats, type View } from './view.ts';

export function alarmView(response: AlarmResponse): View {
  return {
    ...messageFormats(AlarmResponse, response),
    simple(out) {
      for (const { memberId, alarm } of response.alarms)
        out.line(`memberID:${memberId} alarm:${nameOf(alarm)} `);
    },
    fields(out) {
      headerFields(out, response.header);
      for (const { memberId, alarm } of response.alarms) {
        field(out, 'MemberID', memberId);
        field(out, 'AlarmType', nameOf(alarm));
        out.line();
      }
    },
  };
}

function nameOf(alarm: number): string {
  return Object.entries(AlarmType).find(([, number]) => number === alarm)?.[0] ?? String(alarm);
}
