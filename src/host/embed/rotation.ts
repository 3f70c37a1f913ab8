/** A member's part in a rotation of the secret, beyond following its cluster file (decision 26). */
import { setTimeout as sleep } from 'node:timers/promises';
import type { HttpClient, LogSink, PasswordHasher } from '../../base/platform/index.ts';
import { type Endpoint, METHOD_NOT_ALLOWED } from '../../member/api/index.ts';
import { askPeer, type Closing } from '../../member/lifecycle/index.ts';
import type { Member } from '../../member/server/index.ts';
import { ROOT } from '../../store/auth/index.ts';
import { droppedSecretRole, type HeldFile, rootPasswordOf, USERS_PATH } from '../cluster-file/index.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { passwordHasher } from './password-hasher.ts';
import { addRole, hasPassword, resetPassword } from './root-user.ts';

const CHECK_MS = 500;

const isCurrent = (member: Member): Promise<boolean> =>
  new Promise((resolve) => member.readBarrier((refusal) => resolve(refusal === undefined)));

/** For the peer port of a cluster with a cluster file. Its peers have certificates, and can read all data anyway. */
export function usersEndpoint(member: Member): Endpoint {
  return [
    USERS_PATH,
    async ({ method }, respond) => {
      if (method !== 'GET') return respond(METHOD_NOT_ALLOWED);
      const status = (await isCurrent(member)) ? 200 : 503;
      const { auth } = member.machine;
      const users = auth.userNames().map((name) => ({ name, roles: auth.user(name)!.roles }));
      respond({ status, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(users) });
    },
  ];
}

interface RotationParts {
  readonly member: Member;
  readonly file: HeldFile;
  readonly http: HttpClient;
  readonly hasher: PasswordHasher;
  readonly log: LogSink;
}

/** Until this holds, the old secret could set root's password again through a peer port. */
async function haveAllDropped({ member, file, http }: RotationParts): Promise<boolean> {
  const others = member.machine.cluster.list().filter(({ id }) => id !== member.options.memberId);
  const reports = await Promise.all(others.map(({ id }) => askPeer(member, http, id)));
  return reports.every((each) => each?.secrets?.secret === file.ids.secret && !each.secrets.formerSecret);
}

async function passwordOfRoot({ member, file, hasher }: RotationParts): Promise<HeldFile['rootPassword']> {
  if (await hasPassword(member.machine.auth, file.formerPassword!, hasher)) return 'former';
  return (await hasPassword(member.machine.auth, rootPasswordOf(file.current), hasher)) ? 'derived' : 'other';
}

/** Notes which password root has after a rotation. As the leader, records the rotation, and replaces the former password. Resolves when the member closes. */
export async function finishRotations(
  { clusterFile: file, bcryptCost }: ServerConfig,
  given: Pick<RotationParts, 'member' | 'http' | 'log'>,
  closing: Closing,
): Promise<void> {
  if (file === undefined) return;
  const parts = { ...given, file, hasher: passwordHasher(bcryptCost) };
  const { member, hasher, log } = parts;
  const { auth } = member.machine;
  let checked: number | undefined;
  for (; !closing.hasBegun; await sleep(CHECK_MS, undefined, { ref: false })) {
    const { current } = file;
    if (file.formerPassword === undefined || current.nextSecret || current.formerSecret) continue;
    const serial = auth.serialOf(ROOT);
    if (file.rootPassword === undefined || serial !== checked)
      file.rootPassword = await passwordOfRoot(parts);
    checked = serial;
    const [mark] = current.oldBackupKeys.slice(0, 1).map(droppedSecretRole);
    const lacksMark = mark !== undefined && auth.role(mark) === undefined;
    const isDue = member.isLeader && (lacksMark || file.rootPassword === 'former');
    if (!isDue || !(await haveAllDropped(parts))) continue;
    if (lacksMark) await addRole(member, mark);
    if (file.rootPassword !== 'former') continue;
    const hash = (await hasher.hash(rootPasswordOf(current))).toBase64();
    // The log has no conditional change of a password, so this looks again just before it proposes.
    if ((await isCurrent(member)) && auth.serialOf(ROOT) === serial && !closing.hasBegun)
      await resetPassword(member, hash, auth.revision, log);
  }
}
