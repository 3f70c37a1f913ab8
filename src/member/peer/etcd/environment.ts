/** The dependencies that all parts of the network share. */
import type { Clock, HttpCaller, Random } from '../../../base/platform/index.ts';
import type { FlushQueue } from '../../../rpc/transport/index.ts';
import type { MemberIncarnation } from '../../server/index.ts';
import type { PeerCounterTable } from '../peer-counters.ts';
import type { PeerLog } from '../peer-log.ts';
import type { Requests } from './requests.ts';

export interface EtcdSelf {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** This member's URLs, as advertised. */
  readonly peerUrls: readonly string[];
}

export interface EtcdPeerEnvironment {
  readonly self: EtcdSelf;
  readonly incarnation?: MemberIncarnation | undefined;
  /** The etcd version that this member reports, as `major.minor.patch`. */
  readonly version: () => string;
  readonly http: HttpCaller;
  readonly requests: Requests;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: PeerLog;
  readonly counters: PeerCounterTable;
  readonly flushQueue: FlushQueue;
  readonly electionMs: number;
  /** Returns the time for a heartbeat or an append, or 0 if this member does not honour the deadlines of writes. */
  readonly timestamp?: () => number;
}
