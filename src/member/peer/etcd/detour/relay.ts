/** Passes requests on between two members that cannot reach each other (docs/decisions/0025-a-broken-link.md). */
import {
  type BodyFlow,
  type Failure,
  type HttpCall,
  type HttpCaller,
  type HttpCallHandlers,
  otherFailure,
} from '../../../../base/platform/index.ts';
import { idOf, incarnationRefusal, refusal } from '../admission.ts';
import type { EtcdPeerEnvironment } from '../environment.ts';
import type { EtcdLink } from '../etcd-link.ts';
import { type IncomingRequest, type PeerWriter, type Respond, readWhole } from '../incoming-request.ts';
import { REQUEST_BYTES_MAX } from '../limits.ts';
import { RELAYED_REQUEST_BYTES, RELAYED_REQUESTS_MAX } from './limits.ts';
import {
  FOR_HEADER,
  isPooled,
  KEY_HEADER,
  passedHeaders,
  RELAY_PATH,
  type RelayedKind,
  relayedKindOf,
  VIA_HEADER,
} from './relayed-requests.ts';

const NO_ROUTE = 'this member has no direct link to that member';

export interface RelayParts {
  readonly forwardingPool: HttpCaller;
  links(): Iterable<EtcdLink>;
}

export class Relay {
  readonly #env: EtcdPeerEnvironment;
  readonly #parts: RelayParts;
  readonly #open = new Set<RelayedRequest>();

  /** Neither `env.http` nor the pool may follow detours, so that none has a second hop. */
  constructor(env: EtcdPeerEnvironment, parts: RelayParts) {
    this.#env = env;
    this.#parts = parts;
  }

  /** The memory that the requests in progress may take. */
  get bytes(): number {
    return this.#open.size * RELAYED_REQUEST_BYTES;
  }

  /** `/quoin/via/ID/PATH` */
  serve(request: IncomingRequest, respond: Respond): void {
    const env = this.#env;
    const [, id, path = ''] = /^([^/]*)(.*)$/.exec(request.path.slice(RELAY_PATH.length)) ?? [];
    const kind = relayedKindOf(path);
    if (kind === undefined) return respond(refusal(env, 404, 'no relay passes this request on'));
    const mismatch = incarnationRefusal(env, request);
    if (mismatch !== undefined) return respond(mismatch);
    const links = [...this.#parts.links()].filter(({ takesPartInDetours }) => takesPartInDetours);
    const source = links.find(({ route }) => route.ownKey === request.header(KEY_HEADER));
    if (source === undefined) return respond(refusal(env, 401, 'a relay serves only connected members'));
    const target = links.find(({ peer }) => peer === idOf(id));
    if (target === undefined || target === source) return respond(refusal(env, 502, NO_ROUTE));
    const alike = [...this.#open].filter((each) => each.kind === kind && each.source === source);
    if (alike.length >= RELAYED_REQUESTS_MAX) return respond(refusal(env, 503, 'too many relayed requests'));
    const onEnd = (): void => void this.#open.delete(relayed);
    const relayed = new RelayedRequest({ kind, path, source, target }, env, respond, onEnd);
    this.#open.add(relayed);
    relayed.begin(request, isPooled(kind) ? this.#parts.forwardingPool : env.http);
  }

  /** Called at each tick. A connection over a link that has broken would otherwise stay for many minutes. */
  endUnconnected(): void {
    for (const each of this.#open)
      if (!each.source.takesPartInDetours || !each.target.takesPartInDetours) each.abort();
  }

  stop(): void {
    for (const each of this.#open) each.abort();
  }
}

/** One request and its response. Each side is read only as fast as the other takes the bytes. */
class RelayedRequest implements HttpCallHandlers {
  readonly kind: RelayedKind;
  readonly path: string;
  readonly source: EtcdLink;
  readonly target: EtcdLink;
  readonly #env: EtcdPeerEnvironment;
  readonly #respond: Respond;
  readonly #onEnd: () => void;
  #call: HttpCall | undefined;
  #flow: BodyFlow | undefined;
  #writer: PeerWriter | undefined;
  #isOver = false;

  constructor(
    { kind, path, source, target }: Pick<RelayedRequest, 'kind' | 'path' | 'source' | 'target'>,
    env: EtcdPeerEnvironment,
    respond: Respond,
    onEnd: () => void,
  ) {
    this.kind = kind;
    this.path = path;
    this.source = source;
    this.target = target;
    this.#env = env;
    this.#respond = respond;
    this.#onEnd = onEnd;
  }

  begin(request: IncomingRequest, http: HttpCaller): void {
    const head = {
      method: request.method === 'GET' ? 'GET' : 'POST',
      server: this.target.url ?? '',
      path: this.path,
      headers: {
        ...this.#headers((name) => request.header(name)),
        [FOR_HEADER]: this.source.peer.toString(16),
      },
      sharesConnection: isPooled(this.kind),
    } as const;
    request.onGone = () => this.abort();
    if (this.kind !== 'upload') {
      return readWhole(request, REQUEST_BYTES_MAX, (body) => {
        if (body === undefined) this.abort();
        else if (!this.#isOver) this.#call = http.call({ ...head, body }, this);
      });
    }
    const call = http.call(head, this);
    this.#call = call;
    this.#flow = request.readBody({
      onChunk: (chunk) => (call.write(chunk) ? undefined : this.#flow?.pause()),
      onEnd: () => call.endBody(),
    });
  }

  onDrain(): void {
    this.#flow?.resume();
  }

  onHead(status: number, header: (name: string) => string | undefined): void {
    if (status < 200) return this.abort();
    const body = (writer: PeerWriter): void => {
      this.#writer = writer;
      writer.onDrain = () => this.#call?.resume();
    };
    this.#respond({ status, headers: this.#headers(header), body });
  }

  onData(chunk: Uint8Array): void {
    if (this.#writer?.write(chunk) === false) this.#call?.pause();
  }

  onEnd(failure: Failure | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#onEnd();
    // The rest of an upload is discarded, so that its sender gets to read the response.
    this.#flow?.resume();
    if (this.#writer === undefined) this.#respond(refusal(this.#env, 502, NO_ROUTE));
    else if (failure === undefined) this.#writer.end();
    else this.#writer.destroy();
  }

  abort(): void {
    this.#call?.destroy();
    this.onEnd(otherFailure(NO_ROUTE));
  }

  #headers(header: (name: string) => string | undefined): Record<string, string> {
    return { ...passedHeaders(header), [VIA_HEADER]: this.#env.self.memberId.toString(16) };
  }
}
