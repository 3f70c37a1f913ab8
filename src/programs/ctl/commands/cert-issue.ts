import { applicationEndpoints } from '../application-user.ts';
import { badArguments, type Command } from '../command.ts';
import { UserCertificate } from '../user-certificate.ts';

export const certIssue: Command = {
  operands: '<user> <directory>',
  example: 'cert issue --cluster-file=cluster.quoin alice alice-2',
  async run(call) {
    const [user, directory] = call.args;
    if (user === undefined || directory === undefined || call.args.length > 2)
      throw badArguments('cert issue needs a user, and the directory for its files');
    const certificate = new UserCertificate(call, user, directory);
    const { roles } = await (await call.connect()).rpc.auth.userGet({ name: user });
    const issued = await certificate.issue(roles, await applicationEndpoints(call));
    await certificate.install(issued);
    await certificate.report(issued, `User ${user} has a new certificate.`, roles.includes('root'));
  },
};
