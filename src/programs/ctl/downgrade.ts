/** The request behind the three `downgrade` commands. */
import { DowngradeAction, DowngradeResponse } from '../../rpc/wire/index.ts';
import { badArguments, type Call } from './command.ts';
import { messageFormats } from './print/view.ts';

export async function askDowngrade(call: Call, name: string, action: DowngradeAction): Promise<void> {
  const needsVersion = action !== DowngradeAction.CANCEL;
  const [version = ''] = call.args;
  if (needsVersion && version === '') throw badArguments('TARGET_VERSION not provided');
  if (call.args.length > (needsVersion ? 1 : 0)) throw badArguments('too many arguments');
  const client = await call.connect();
  const response = await client.rpc.maintenance.downgrade({ action, version });
  call.print({
    ...messageFormats(DowngradeResponse, response),
    simple: (out) => out.line(`Downgrade ${name} success, cluster version ${response.version}`),
  });
}
