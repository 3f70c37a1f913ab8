import { goQuoted } from '../../tool/go-text.js';
import { AuthRoleListResponse } from '../../wire/index.js';
import { badArguments, type Command } from '../command.js';
import { field, headerFields } from '../print/fields.js';
import { messageFormats } from '../print/view.js';

export const roleList: Command = {
  operands: '',
  example: 'role list',
  async run(call) {
    if (call.args.length > 0) throw badArguments('role list command requires no arguments');
    const client = await call.connect();
    const answer = await client.rpc.auth.roleList();
    call.print({
      ...messageFormats(AuthRoleListResponse, answer),
      simple(out) {
        for (const role of answer.roles) out.line(role);
      },
      fields(out) {
        headerFields(out, answer.header);
        field(out, 'Roles', answer.roles.map((role) => goQuoted(role)).join(' '));
      },
    });
  },
};
