import { bytesText } from '../../../base/platform/index.ts';
import { StatusResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { arrayJson, jsonText, messageJson, objectJson } from '../../tool/json.ts';
import type { Output } from '../../tool/output.ts';
import { type Command, option, refuseSurplus } from '../command.ts';
import { isEtcdError, messageOf } from '../failures.ts';
import { field, headerFields } from '../print/fields.ts';
import { ENDPOINTS_ADVICE } from '../surplus-words.ts';

const HEADERS = [
  'ENDPOINT',
  'ID',
  'VERSION',
  'DB SIZE',
  'IS LEADER',
  'IS LEARNER',
  'RAFT TERM',
  'RAFT INDEX',
  'RAFT APPLIED INDEX',
  'ERRORS',
];

interface EndpointResult {
  readonly endpoint: string;
  readonly status: StatusResponse;
}

export const endpointStatus: Command = {
  operands: '[URL...]',
  example: 'endpoint status --cluster --write-out=table',
  flags: [option('cluster', 'bool', false, 'Use all endpoints from the member list')],
  async run(call) {
    refuseSurplus(call, 0, ENDPOINTS_ADVICE);
    const endpoints = await call.endpoints(call.is('cluster'));
    const client = await call.connect();
    const responses: EndpointResult[] = [];
    for (const endpoint of endpoints) {
      try {
        responses.push({ endpoint, status: await client.rpc.maintenance.status({}, call.only(endpoint)) });
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        call.terminal.note(`Failed to get the status of endpoint ${endpoint} (${messageOf(error)})`);
      }
    }
    const rows = responses.map(rowOf);
    call.print({
      simple(out) {
        for (const row of rows) out.line(row.join(', '));
      },
      json: () =>
        arrayJson(
          responses.map(({ endpoint, status }) =>
            objectJson({ Endpoint: jsonText(endpoint), Status: messageJson(StatusResponse, status) }),
          ),
        ),
      fields(out) {
        for (const response of responses) fieldsOf(out, response);
      },
      table: () => ({ headers: HEADERS, rows }),
    });
    if (responses.length < endpoints.length) throw new CommandError('');
  },
};

function rowOf({ endpoint, status }: EndpointResult): string[] {
  const { header, version, dbSize, leader, isLearner, raftTerm, raftIndex, raftAppliedIndex, errors } =
    status;
  return [
    endpoint,
    (header?.memberId ?? 0n).toString(16),
    version,
    bytesText(dbSize),
    String(leader === header?.memberId),
    String(isLearner),
    String(raftTerm),
    String(raftIndex),
    String(raftAppliedIndex),
    errors.join(', '),
  ];
}

function fieldsOf(out: Output, { endpoint, status }: EndpointResult): void {
  headerFields(out, status.header);
  field(out, 'Version', goQuoted(status.version));
  field(out, 'DBSize', status.dbSize);
  field(out, 'Leader', status.leader);
  field(out, 'IsLearner', status.isLearner);
  field(out, 'RaftIndex', status.raftIndex);
  field(out, 'RaftTerm', status.raftTerm);
  field(out, 'RaftAppliedIndex', status.raftAppliedIndex);
  field(out, 'Errors', `[${status.errors.map((error) => goQuoted(error)).join(' ')}]`);
  field(out, 'Endpoint', goQuoted(endpoint));
  out.line();
}
