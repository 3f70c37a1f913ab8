import { AuthUserAddResponse } from '../../../rpc/wire/index.ts';
import { addApplicationUser, permissionsOf } from '../application-user.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { newPassword } from '../new-password.ts';
import { doneView } from '../print/done-view.ts';

/** The setting with the directory for a new certificate. No flag has this name. */
const CERT_DIRECTORY = 'cert-directory';

export const userAdd: Command = {
  operands: '<name>[:password] [--cert <directory>]',
  example: 'user add alice',
  flags: [
    option('interactive', 'bool', true, 'Prompt for the password; if false, read it from standard input'),
    option('new-user-password', 'string', '', 'The password'),
    option('no-password', 'bool', false, 'Create a user who can authenticate only with a certificate'),
    option(
      'read',
      'stringArray',
      [],
      'Also create a role that may read the keys with this prefix; may be repeated',
    ),
    option('readwrite', 'stringArray', [], 'Like --read, but the role may also write'),
    option('admin', 'bool', false, 'Grant the role root'),
  ],
  // Without its key, a certificate could not be that of the caller.
  reinterpret(parsed) {
    if (!parsed.given.has('cert') || parsed.given.has('key')) return parsed;
    const values = new Map(parsed.values).set(CERT_DIRECTORY, parsed.values.get('cert')!).set('cert', '');
    return { ...parsed, values, given: new Set([...parsed.given].filter((flag) => flag !== 'cert')) };
  },
  async run(call) {
    const [given] = call.args;
    if (given === undefined || call.args.length > 1) {
      throw badArguments('user add command requires user name as its argument');
    }
    const noPassword = call.is('no-password');
    const directory = call.text(CERT_DIRECTORY) as string | undefined;
    const isWhole = permissionsOf(call).length > 0 || call.is('admin') || directory !== undefined;
    const hasPassword =
      noPassword ||
      // Names such as system:apiserver are usual in certificates.
      (given.includes(':') && directory === undefined) ||
      call.text('new-user-password') !== '' ||
      call.isGiven('interactive');
    const { name, password } =
      isWhole && !hasPassword ? { name: given, password: directory && '' } : await credentialsOf(call, given);
    if (directory !== undefined && !hasPassword && given.includes(':'))
      throw badArguments(
        'with --cert, a colon is ambiguous. Add --no-password if it is part of the name, or give the password with --new-user-password',
      );
    if (isWhole) {
      const certificate =
        directory === undefined
          ? undefined
          : new (await import('../user-certificate.ts')).UserCertificate(call, name, directory);
      return addApplicationUser(call, name, password, certificate);
    }
    const client = await call.connect();
    const response = await client.rpc.auth.userAdd({ name, password: password!, options: { noPassword } });
    call.print(doneView(AuthUserAddResponse, response, `User ${name} created`));
  },
};

/** A colon ends the name only if no flag says what the password is. */
async function credentialsOf(call: Call, given: string): Promise<{ name: string; password: string }> {
  const flagged = call.text('new-user-password');
  if (flagged !== '' && call.is('no-password'))
    throw badArguments('--new-user-password and --no-password cannot be set at the same time, choose one');
  if (flagged !== '' || call.is('no-password')) return { name: given, password: flagged };
  const colon = given.indexOf(':');
  if (colon < 0) return { name: given, password: await newPassword(call, given) };
  const [name, password] = [given.slice(0, colon), given.slice(colon + 1)];
  if (name === '') throw badArguments('empty user name is not allowed');
  if (password === '')
    throw badArguments('empty password: write it after the colon, or leave out the colon to be asked for it');
  return { name, password };
}
