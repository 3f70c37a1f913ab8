/** Serves the peer endpoints under `/raft`, which open streams and accept messages. */

import { ByteReader, MalformedError } from '../../../base/stdx/index.ts';
import {
  clusterRefusal,
  INSTANCE_HEADER,
  idOf,
  messageRefusal,
  PROBE_HEADER,
  refusal,
  responseHeaders,
  streamRefusal,
  wrongMethod,
} from './admission.ts';
import { announcementIn } from './announcement.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import type { EtcdLinks } from './etcd-links.ts';
import { FEATURES_HEADER, hasExtensions, RESPONSE_FEATURES } from './features.ts';
import { type IncomingRequest, type Respond, readWhole } from './incoming-request.ts';
import { POSTED_BYTES_MAX } from './limits.ts';
import { PROBE_BODY } from './prober.ts';
import { readMessage } from './read-message.ts';
import { StreamSender } from './stream-sender.ts';
import { utcTime } from './utc-time.ts';

const STREAM_PATH = /^\/raft\/stream\/(msgapp|message)\/([^/]*)$/;

/** GET `/raft/stream/KIND/ID` */
export function serveStream(
  env: EtcdPeerEnvironment,
  links: EtcdLinks,
  request: IncomingRequest,
  respond: Respond,
): void {
  if (request.method !== 'GET') return respond(wrongMethod(env, 'GET'));
  const mismatch = clusterRefusal(env, request);
  if (mismatch !== undefined) return respond(mismatch);
  const [, kind, id] = STREAM_PATH.exec(request.path) ?? [];
  if (kind === undefined) return respond(refusal(env, 404, 'invalid path'));
  const from = idOf(id);
  const denial = streamRefusal(env, links, request, from);
  const link = denial === undefined && from !== undefined ? links.linkTo(from) : undefined;
  if (link === undefined) return respond(denial ?? refusal(env, 404, 'error sender not found'));
  const header = (name: string) => request.header(name);
  link.noteAnnouncement(announcementIn(request));
  links.onConnected(link.peer, header, true);
  respond({
    status: 200,
    headers: {
      ...responseHeaders(env),
      ...links.programHeaders(),
      ...(links.failover !== undefined && { [FEATURES_HEADER]: RESPONSE_FEATURES }),
    },
    body: (writer) => {
      const sender = new StreamSender(kind === 'msgapp' ? 'msgapp' : 'message', link.peer, writer, env, () =>
        link.detach(sender, 'the peer has stopped reading'),
      );
      request.onGone = () => link.detach(sender, 'the peer closed the stream');
      link.attach(sender, hasExtensions(header));
    },
  });
}

/** POST `/raft` */
export function serveMessage(
  env: EtcdPeerEnvironment,
  links: EtcdLinks,
  request: IncomingRequest,
  respond: Respond,
): void {
  if (request.method !== 'POST') return respond(wrongMethod(env, 'POST'));
  const denial = messageRefusal(env, links, request);
  if (denial !== undefined) return respond(denial);
  readWhole(request, POSTED_BYTES_MAX, (body) => {
    if (body === undefined) return respond(refusal(env, 413, 'the message is too large'));
    try {
      const message = readMessage(new ByteReader(body));
      if (message !== undefined) {
        // Anybody can post, and invented IDs would fill the table of counters.
        if (links.isMember(message.from)) env.counters.of(message.from).receivedBytes += body.length;
        links.onMessage(message, request.header(INSTANCE_HEADER));
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      return respond(refusal(env, 400, 'error unmarshalling raft message'));
    }
    respond({ status: 204, headers: responseHeaders(env), body: '' });
  });
}

/** POST `/raft/probing`. It is admitted as a stream is, so that a route which passes it can also carry the streams. */
function serveLargeProbe(
  env: EtcdPeerEnvironment,
  links: EtcdLinks,
  request: IncomingRequest,
  respond: Respond,
): void {
  const from = idOf(request.header('x-server-from'));
  const denial = clusterRefusal(env, request) ?? streamRefusal(env, links, request, from);
  if (denial !== undefined) return respond(denial);
  const onEnd = (): void => {
    if (request.header(PROBE_HEADER) === 'search') {
      links.find(from)?.showStreams();
      // A quiet follower ticks rarely, and would notice the same fault much later.
      links.checkLinks(0);
    }
    respond({ status: 200, headers: responseHeaders(env), body: PROBE_BODY });
  };
  request.readBody({ onChunk: () => {}, onEnd });
}

/** GET `/raft/probing` */
export function serveProbe(
  env: EtcdPeerEnvironment,
  links: EtcdLinks,
  request: IncomingRequest,
  respond: Respond,
): void {
  if (request.header(PROBE_HEADER) !== undefined) return serveLargeProbe(env, links, request, respond);
  const headers = { ...responseHeaders(env), 'Content-Type': 'text/plain; charset=utf-8' };
  respond({ status: 200, headers, body: `{"OK":true,"Now":"${utcTime(env.clock.wallTime())}"}\n` });
}
