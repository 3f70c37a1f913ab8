/**
 * etcdserverpb.Cluster: lists and changes the members. The response to a change lists the members after it. These
 * responses carry no revision.
 */

import type { MethodHandler, ServerCall } from '../../../rpc/transport/index.ts';
import type { Refusal } from '../../../rpc/wire/index.ts';
import {
  MemberAddRequest,
  MemberAddResponse,
  MemberListRequest,
  MemberListResponse,
  MemberPromoteRequest,
  MemberPromoteResponse,
  MemberRemoveRequest,
  MemberRemoveResponse,
  MemberUpdateRequest,
  MemberUpdateResponse,
  type MessageType,
  type ResponseHeader,
} from '../../../rpc/wire/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import { withTokenForLeader } from './auth/credentials.ts';
import { type ApiContext, refuse } from './context.ts';
import { isTurnedAway } from './turning-away.ts';
import { replyWith, unaryMethod } from './unary.ts';

const ROOT_ONLY = { needs: 'root' } as const;

interface MembersResponse {
  readonly header: ResponseHeader | undefined;
  readonly members: readonly ClusterMember[];
}

function membersResponse(context: ApiContext): MembersResponse {
  const { member, machine } = context;
  const { clusterId, memberId } = member.options;
  const header = { clusterId, memberId, revision: 0, raftTerm: machine.appliedTerm };
  return { header, members: machine.cluster.list() };
}

/** Responds with the current members, or with an error. */
function respondWithMembers(
  context: ApiContext,
  call: ServerCall,
  type: MessageType<MembersResponse>,
): (refusal: Refusal | undefined) => void {
  return (refusal) => {
    if (call.finished) return;
    if (refusal !== undefined) refuse(call, refusal);
    else replyWith(context, call, type, membersResponse(context));
  };
}

export function clusterService(context: ApiContext): [string, MethodHandler][] {
  const { member } = context;
  const { reconfiguration } = member;
  const memberList = unaryMethod(
    context,
    MemberListRequest,
    (call, request) => {
      const respond = respondWithMembers(context, call, MemberListResponse);
      if (!request.linearizable) respond(undefined);
      else if (!isTurnedAway(context, call)) member.readBarrier(respond, call);
    },
    { needs: 'user' },
  );
  const memberAdd = unaryMethod(
    context,
    MemberAddRequest,
    (call, request) => {
      reconfiguration.add(
        request.peerUrls,
        request.isLearner,
        (refusal, added) => {
          if (call.finished) return;
          if (refusal !== undefined) return refuse(call, refusal);
          replyWith(context, call, MemberAddResponse, { ...membersResponse(context), member: added });
        },
        call,
      );
    },
    ROOT_ONLY,
  );
  const memberRemove = unaryMethod(
    context,
    MemberRemoveRequest,
    (call, request) => {
      const respond = respondWithMembers(context, call, MemberRemoveResponse);
      unlessAbandoned(context, call, () => reconfiguration.remove(request.id, respond, call));
    },
    ROOT_ONLY,
  );
  const memberUpdate = unaryMethod(
    context,
    MemberUpdateRequest,
    (call, request) => {
      const { id, peerUrls } = request;
      reconfiguration.update(id, peerUrls, respondWithMembers(context, call, MemberUpdateResponse), call);
    },
    ROOT_ONLY,
  );
  const memberPromote = unaryMethod(
    context,
    MemberPromoteRequest,
    (call, request) => {
      const respond = respondWithMembers(context, call, MemberPromoteResponse);
      withTokenForLeader(context, call, (token) =>
        unlessAbandoned(context, call, () => reconfiguration.promote(request.id, respond, token, call)),
      );
    },
    ROOT_ONLY,
  );
  return [
    ['/etcdserverpb.Cluster/MemberAdd', memberAdd],
    ['/etcdserverpb.Cluster/MemberRemove', memberRemove],
    ['/etcdserverpb.Cluster/MemberUpdate', memberUpdate],
    ['/etcdserverpb.Cluster/MemberList', memberList],
    ['/etcdserverpb.Cluster/MemberPromote', memberPromote],
  ];
}

/** A removal may first move the leadership, and a promotion is proposed by the leader, which cannot see the client. */
function unlessAbandoned({ member }: ApiContext, call: ServerCall, next: () => void): void {
  member.abandoned.check(call, (refusal) => (refusal === undefined ? next() : refuse(call, refusal)));
}
