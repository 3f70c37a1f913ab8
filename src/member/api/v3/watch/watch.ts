/** etcdserverpb.Watch: change events as a stream of responses; one stream carries many watchers. */

import type { Clock, Random } from '../../../../base/platform/index.ts';
import type { MethodHandler } from '../../../../rpc/transport/index.ts';
import type { WatchableStore } from '../../../../store/mvcc/index.ts';
import { knownUser, tokenOf, watchRefusal, whenTokenKnown } from '../auth/credentials.ts';
import { type ApiContext, admit } from '../context.ts';
import { hungLoadRefusal } from '../wait-for-disk.ts';
import { WatchResponses } from './watch-response.ts';
import { WatchStream, type WatchStreamParts } from './watch-stream.ts';
import type { WatchTimes } from './watch-times.ts';

/** etcd splits responses at its largest request size plus this. */
const FRAGMENT_OVERHEAD_BYTES = 512 * 1024;

export interface WatchServiceOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly config: {
    readonly maxRequestBytes: number;
    readonly watchProgressNotifyMs: number;
  };
  readonly times?: WatchTimes;
}

export function watchService(
  context: ApiContext,
  store: WatchableStore,
  options: WatchServiceOptions,
): [string, MethodHandler][] {
  const { member, machine } = context;
  const { clock, random, config } = options;
  const parts: WatchStreamParts = {
    store,
    responses: new WatchResponses(
      (out, revision) => member.header.write(out, revision, machine.appliedTerm),
      config.maxRequestBytes + FRAGMENT_OVERHEAD_BYTES,
      options.times,
    ),
    clock,
    traffic: context.traffic,
    auth: machine.auth,
    userOf: (call) => knownUser(context, call),
    holdToken: (call) => context.logins.hold(tokenOf(call)),
    log: context.log,
    random,
    progressNotifyMs: config.watchProgressNotifyMs,
    authorizeWatch: (call, key, rangeEnd) => watchRefusal(context, call, key, rangeEnd),
    hasRoomForWatcher: (bytes) => member.storageChecks.memory.hasRoomFor('watchers', bytes),
    hungDiskRefusal: (call) => hungLoadRefusal(context, call, 'watch')?.refusal,
    catchUp: (revision, done) => {
      // With three voters, a follower may return a revision one round trip before the other members have it.
      const isBehind = member.hasUnappliedEntries || revision > store.revision;
      if (isBehind && machine.confState.voters.length === 3) member.readBarrier(done);
      else done();
    },
  };
  const handle: MethodHandler = {
    kind: 'stream',
    handle(call) {
      if (admit(context, call)) whenTokenKnown(context, call, () => new WatchStream(call, parts));
    },
  };
  return [['/etcdserverpb.Watch/Watch', handle]];
}
