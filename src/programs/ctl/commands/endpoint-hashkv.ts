import { HashKVResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { arrayJson, jsonText, messageJson, objectJson } from '../../tool/json.ts';
import { type Command, option, refuseSurplus } from '../command.ts';
import { isEtcdError, messageOf } from '../failures.ts';
import { field, headerFields } from '../print/fields.ts';
import { ENDPOINTS_ADVICE } from '../surplus-words.ts';

export const endpointHashKv: Command = {
  operands: '[URL...]',
  example: 'endpoint hashkv --cluster',
  flags: [
    option('cluster', 'bool', false, 'Use all endpoints from the member list'),
    option('rev', 'int', 0, 'Highest revision to hash; 0 means the latest'),
  ],
  async run(call) {
    refuseSurplus(call, 0, ENDPOINTS_ADVICE);
    const endpoints = await call.endpoints(call.is('cluster'));
    const client = await call.connect();
    const responses: { readonly endpoint: string; readonly hash: HashKVResponse }[] = [];
    let failure: string | undefined;
    for (const endpoint of endpoints) {
      const request = { revision: call.number('rev') };
      try {
        responses.push({ endpoint, hash: await client.rpc.maintenance.hashKv(request, call.only(endpoint)) });
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        failure = messageOf(error);
        call.terminal.note(`Failed to get the hash of endpoint ${endpoint} (${failure})`);
      }
    }
    const rows = responses.map(({ endpoint, hash }) => [endpoint, String(hash.hash)]);
    call.print({
      simple(out) {
        for (const row of rows) out.line(row.join(', '));
      },
      json: () =>
        arrayJson(
          responses.map(({ endpoint, hash }) =>
            objectJson({ Endpoint: jsonText(endpoint), HashKV: messageJson(HashKVResponse, hash) }),
          ),
        ),
      fields(out) {
        for (const { endpoint, hash } of responses) {
          headerFields(out, hash.header);
          field(out, 'Endpoint', goQuoted(endpoint));
          field(out, 'Hash', hash.hash);
          out.line();
        }
      },
      table: () => ({ headers: ['ENDPOINT', 'HASH'], rows }),
    });
    if (failure !== undefined) throw new CommandError(failure);
  },
};
