import { goDuration } from '../../../base/platform/index.ts';
import type { EtcdError } from '../../../clients/client/index.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { AlarmType } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { arrayJson, jsonText, objectJson } from '../../tool/json.ts';
import { type Call, type Command, option, refuseSurplus } from '../command.ts';
import { isEtcdError, messageOf } from '../failures.ts';
import { field } from '../print/fields.ts';
import { ENDPOINTS_ADVICE } from '../surplus-words.ts';

interface Health {
  readonly endpoint: string;
  readonly took: string;
  /** '' for a healthy member. */
  readonly problem: string;
}

export const endpointHealth: Command = {
  operands: '[URL...]',
  example: 'endpoint health --cluster',
  flags: [option('cluster', 'bool', false, 'Use all endpoints from the member list')],
  async run(call) {
    refuseSurplus(call, 0, ENDPOINTS_ADVICE);
    const endpoints = await call.endpoints(call.is('cluster'));
    const client = await call.connect();
    const responses = await Promise.all(endpoints.map((endpoint) => healthOf(call, client, endpoint)));
    call.print({
      simple(out) {
        for (const { endpoint, took, problem } of responses) {
          if (problem !== '')
            call.terminal.note(`${endpoint} is unhealthy: failed to commit proposal: ${problem}`);
          else out.line(`${endpoint} is healthy: successfully committed proposal: took = ${took}`);
        }
      },
      json: () => arrayJson(responses.map(jsonOf)),
      fields(out) {
        for (const { endpoint, took, problem } of responses) {
          field(out, 'Endpoint', goQuoted(endpoint));
          field(out, 'Health', problem === '');
          field(out, 'Took', took);
          field(out, 'Error', problem);
          out.line();
        }
      },
      table: () => ({
        headers: ['ENDPOINT', 'HEALTH', 'TOOK', 'ERROR'],
        rows: responses.map(({ endpoint, took, problem }) => [
          endpoint,
          String(problem === ''),
          took,
          problem,
        ]),
      }),
    });
    if (responses.some(({ problem }) => problem !== '')) throw new CommandError('unhealthy cluster');
  },
};

function jsonOf({ endpoint, took, problem }: Health): string {
  return objectJson({
    endpoint: jsonText(endpoint),
    health: String(problem === ''),
    took: jsonText(took),
    error: problem === '' ? undefined : jsonText(problem),
  });
}

/** A member is healthy if a linearizable read succeeds and no alarm is raised. */
async function healthOf(call: Call, client: RpcClient, endpoint: string): Promise<Health> {
  const start = performance.now();
  let problem = '';
  try {
    await client.rpc.kv.range({ key: Buffer.from('health') }, call.only(endpoint));
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    // A permission error still shows that the member responds.
    if (error.reason !== 'PERMISSION_DENIED')
      problem = messageOf(error) + hintFor(error, 'its disk is stalled, or it is cut off from the leader');
  }
  const took = goDuration(performance.now() - start);
  return { endpoint, took, problem: problem === '' ? await alarmsAt(call, client, endpoint) : problem };
}

async function alarmsAt(call: Call, client: RpcClient, endpoint: string): Promise<string> {
  try {
    const { alarms } = await client.rpc.maintenance.alarm({}, call.only(endpoint));
    if (alarms.length === 0) return '';
    const names = alarms.map(({ alarm }) => (alarm === AlarmType.CORRUPT ? 'CORRUPT ' : 'NOSPACE '));
    return `Active Alarm(s): ${names.join('')}`;
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    return `Unable to fetch the alarm list${hintFor(error, 'its disk is stalled')}`;
  }
}

/** The text of the error that sends a client elsewhere is chosen for etcd's client, and does not name the cause. */
function hintFor({ reason }: EtcdError, cause: string): string {
  return reason === 'DISK_STALLED' ? ` (the member refuses the call, because ${cause})` : '';
}
