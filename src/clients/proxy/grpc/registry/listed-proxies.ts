/** The member list for callers. It names the proxies, so that clients do not bypass them. */

import type { Clock, LogSink } from '../../../../base/platform/index.ts';
import type { MethodHandler } from '../../../../rpc/transport/index.ts';
import { type Member, MemberListRequest, MemberListResponse } from '../../../../rpc/wire/index.ts';
import type { Client, Follow } from '../../../client/index.ts';
import { refuseMalformed } from '../malformed.ts';

export interface ListedProxiesOptions {
  /** Where this one is reached. */
  readonly address: string;
  readonly hostName: string;
  /** Below which key the proxies are registered, with the namespace; empty if they are not. */
  readonly prefix: string;
}

interface ProxyEntry {
  readonly name: string;
  readonly address: string;
}

const PAUSE_MS = 1000;

export class ListedProxies {
  readonly #options: ListedProxiesOptions;
  #entries: Follow<string> | undefined;

  constructor(client: Client, options: ListedProxiesOptions, clock: Clock, log: LogSink) {
    this.#options = options;
    if (options.prefix !== '') void this.#follow(client, clock, log);
  }

  async #follow(client: Client, clock: Clock, log: LogSink): Promise<void> {
    try {
      this.#entries = await client.prefix(`${this.#options.prefix}/`).follow();
    } catch (error) {
      const { message } = error as Error;
      log.log('warn', 'failed to establish endpoint watch', { prefix: this.#options.prefix, error: message });
      clock.setTimer(PAUSE_MS, () => void this.#follow(client, clock, log));
    }
  }

  get members(): readonly Member[] {
    const listed = [...(this.#entries?.values() ?? [])].flatMap(readEntry);
    const { hostName, address } = this.#options;
    const entries = listed.length > 0 ? listed : [{ name: hostName, address }];
    return entries.map((entry) => ({
      id: 0n,
      name: entry.name,
      peerUrls: [],
      clientUrls: [entry.address],
      isLearner: false,
    }));
  }

  /** Replaces the members' own MemberList response. */
  get memberList(): MethodHandler {
    return {
      kind: 'unary',
      handle: (call, ...request) => {
        try {
          MemberListRequest.decode(...request);
        } catch (error) {
          refuseMalformed(call, error);
          return;
        }
        const response = MemberListResponse.toBytes({ header: undefined, members: this.members });
        call.reply(response, 0, response.length);
      },
    };
  }
}

/** Any other value under the prefix is ignored. */
function readEntry(text: string): ProxyEntry[] {
  try {
    const { Addr: address, Metadata: metadata } = JSON.parse(text) as Record<string, unknown>;
    const { name } = JSON.parse(String(metadata)) as Record<string, unknown>;
    return typeof address === 'string' && typeof name === 'string' ? [{ name, address }] : [];
  } catch {
    return [];
  }
}
