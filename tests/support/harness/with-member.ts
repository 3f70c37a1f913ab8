/** One member for the length of a test. The index does not export this, because loading grpc-js takes time. */
import { connect, type TestClient } from './clients/client.ts';
import { type MemberOptions, MemberProcess } from './member-process.ts';
import { programUnderTest } from './programs.ts';
import { RawClient } from './raw-client.ts';

export interface MemberAndClients {
  readonly member: MemberProcess;
  /** grpc-js, with a method for each RPC. */
  readonly client: TestClient;
  /** Sends any bytes to any path. */
  readonly raw: RawClient;
}

/**
 * Starts a member of the program under test, unless `start` is false, and kills it after `use`.
 * A client is created when `use` first asks for it.
 */
export async function withMember(
  { start = true, ...options }: MemberOptions & { readonly start?: boolean },
  use: (parts: MemberAndClients) => Promise<void>,
): Promise<void> {
  const member = await MemberProcess[start ? 'launch' : 'prepare'](programUnderTest(), options);
  let client: TestClient | undefined;
  let raw: RawClient | undefined;
  try {
    await use({
      member,
      get client() {
        client ??= connect(member.endpoint);
        return client;
      },
      get raw() {
        raw ??= new RawClient(member.endpoint);
        return raw;
      },
    });
  } finally {
    client?.close();
    raw?.close();
    if (member.isRunning) await member.kill9();
  }
}
