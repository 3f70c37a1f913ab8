/** Posts each message as a separate request to a peer that has no stream open. */

import { concatBytes, PieceWriter } from '../../../base/stdx/index.ts';
import type { Message } from '../../../raft/index.ts';
import { requestHeaders } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { DIAL_MS, POSTS_MAX, POSTS_WAITING_MAX } from './limits.ts';
import { isFailure, type ResponseDone } from './requests.ts';
import { writeMessage } from './write-message.ts';

const NO_CONTENT = 204;

export interface PostLaneOwner {
  readonly url: string | undefined;
  /** Called when a message may have been lost. */
  onFailed(reason: string, url?: string): void;
}

export class PostLane {
  readonly #env: EtcdPeerEnvironment;
  readonly #owner: PostLaneOwner;
  readonly #waiting: Message[] = [];
  /** Reused, because a new writer would allocate a whole block for each message. */
  readonly #pieces = new PieceWriter();
  #underWay = 0;
  #isStopped = false;

  constructor(env: EtcdPeerEnvironment, owner: PostLaneOwner) {
    this.#env = env;
    this.#owner = owner;
  }

  /** Queues a message. Returns false if the queue is full. */
  send(message: Message): boolean {
    if (this.#waiting.length >= POSTS_WAITING_MAX) return false;
    this.#waiting.push(message);
    this.#postNext();
    return true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#waiting.length = 0;
  }

  #postNext(): void {
    if (this.#underWay >= POSTS_MAX) return;
    const message = this.#waiting.shift();
    if (message === undefined) return;
    const { url } = this.#owner;
    if (url === undefined) this.#owner.onFailed('the peer has no known URL');
    else this.#post(url, message);
  }

  #post(server: string, message: Message): void {
    writeMessage(this.#pieces, message, false, this.#env.timestamp?.());
    const body = concatBytes(this.#pieces.take());
    const headers = { ...requestHeaders(this.#env), 'Content-Type': 'application/protobuf' };
    const counters = this.#env.counters.of(message.to);
    const done: ResponseDone = (response) => {
      this.#underWay--;
      if (this.#isStopped) return;
      if (isFailure(response)) this.#owner.onFailed(response.text, server);
      else if (response.status !== NO_CONTENT) this.#owner.onFailed(`status ${response.status}`, server);
      else counters.sentBytes += body.length;
      this.#postNext();
    };
    this.#underWay++;
    const request = { method: 'POST', server, path: '/raft', headers, body, sharesConnection: true } as const;
    this.#env.requests.send(request, this.#env.electionMs + DIAL_MS, done, true);
  }
}
