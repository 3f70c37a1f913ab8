import { AuthRoleListResponse } from '../../../rpc/wire/index.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { badArguments, type Command } from '../command.ts';
import { field, headerFields } from '../print/fields.ts';
import { messageFormats } from '../print/view.ts';

export const roleList: Command = {
  operands: '',
  example: 'role list',
  async run(call) {
    if (call.args.length > 0) throw badArguments('role list command requires no arguments');
    const client = await call.connect();
    const response = await client.rpc.auth.roleList();
    call.print({
      ...messageFormats(AuthRoleListResponse, response),
      simple(out) {
        for (const role of response.roles) out.line(role);
      },
      fields(out) {
        headerFields(out, response.header);
        field(out, 'Roles', response.roles.map((role) => goQuoted(role)).join(' '));
      },
    });
  },
};
