// node main.ts                          prints the settings whenever they change
// node main.ts set '{"rateLimit":5}'    changes them
import { connect } from 'quoin/client';
import { changeSettings, liveSettings } from './config.ts';

const client = connect(process.env.ETCD_ENDPOINTS);

if (process.argv[2] === 'set') {
  await changeSettings(client, JSON.parse(process.argv[3])).finally(() => client.close());
} else {
  for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => client.close());
  await liveSettings(client, console.log);
}
