/** Prints member responses. With `--hex` their ids are hexadecimal in JSON too. */

import { Member, type MemberAddResponse, type MessageType, ResponseHeader } from '../../../rpc/wire/index.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { arrayJson, jsonText, messageJson, objectJson } from '../../tool/json.ts';
import type { Output } from '../../tool/output.ts';
import { field, headerFields } from './fields.ts';
import type { View } from './view.ts';

type MembersResponse = Partial<MemberAddResponse>;

export function membersView<T extends MembersResponse>(
  type: MessageType<T>,
  response: T,
  simple: (out: Output) => void,
): View {
  return {
    simple,
    json: (isHex) => (isHex ? hexJson(response) : messageJson(type, response)),
    protobuf: () => type.toBytes(response),
  };
}

function hexJson({ header, member, members }: MembersResponse): string {
  return objectJson({
    header: hexHeader(header),
    member: member === undefined ? undefined : hexMember(member),
    members: members === undefined || members.length === 0 ? undefined : arrayJson(members.map(hexMember)),
  });
}

function hexHeader(header = ResponseHeader.create({})): string {
  const { clusterId, memberId, revision, raftTerm } = header;
  return objectJson({
    cluster_id: hexText(clusterId),
    member_id: hexText(memberId),
    revision: revision === 0 ? undefined : String(revision),
    raft_term: raftTerm === 0 ? undefined : String(raftTerm),
  });
}

/** etcdctl 3.5 spells one of the names in its own way there. */
function hexMember(member: Member): string {
  const rest = messageJson(Member, { ...member, id: 0n }).replace('"clientURLs":', '"clientURLS":');
  const id = `{"ID":${hexText(member.id)}`;
  return rest === '{}' ? `${id}}` : `${id},${rest.slice(1)}`;
}

function hexText(id: bigint): string {
  return jsonText(id.toString(16));
}

export function memberFields(
  out: Output,
  header: ResponseHeader | undefined,
  members: readonly Member[],
): void {
  headerFields(out, header);
  for (const { id, name, peerUrls, clientUrls, isLearner } of members) {
    field(out, 'ID', id);
    field(out, 'Name', goQuoted(name));
    for (const url of peerUrls) field(out, 'PeerURL', goQuoted(url));
    for (const url of clientUrls) field(out, 'ClientURL', goQuoted(url));
    field(out, 'IsLearner', isLearner);
    out.line();
  }
}

/** Ids in sentences are padded to one width. */
export function idInSentence(id: bigint | undefined): string {
  return (id ?? 0n).toString(16).padStart(16);
}
