/** `quoin rotate` replaces the cluster's secret in three steps, while the cluster serves (decision 26). */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Arguments } from '../../../base/flags/arguments.ts';
import { ToolFlagError } from '../../../base/flags/index.ts';
import { listedSerials } from '../../../base/platform/index.ts';
import { printable } from '../../../base/stdx/index.ts';
import {
  backupKeyOf,
  type ClusterFile,
  formerPasswordPath,
  hasDropped,
  idOf,
  readClusterFile,
  serialPrefixOf,
} from '../../../host/cluster-file/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { defaultDirectories } from './host.ts';
import { type RotatingCluster, RotatingHost } from './rotating-host.ts';
import { obstacleTo, STEPS, type Step, stepsTaken } from './rotation-rules.ts';

const DRAW = 'Write a file with a new secret with "quoinctl cluster-file --new-secret"';

/** The settings with keys of their own. */
const NOT_ROTATED = ['cert-file', 'trusted-ca-file', 'backup-key-file', 'root-password-file', 'auth-token'];

const listOf = (items: readonly { readonly name: string }[]): string =>
  items.map(({ name }) => printable(name)).join(', ');

/** Returns the host's file with the new secret of `given`, which may also be the file of a host that has taken a step. */
function trusting(own: ClusterFile, given: ClusterFile): ClusterFile {
  const next = given.nextSecret ?? given.secret;
  if (own.formerSecret !== undefined && next.equals(own.secret)) return own;
  if (next.equals(own.secret) || hasDropped(own, next))
    throw new CommandError(`--cluster-file has no new secret for this host. ${DRAW}`);
  const isSuccessor =
    [given.secret, given.formerSecret].some((each) => each?.equals(own.secret)) ||
    hasDropped(given, own.secret);
  if (given.token !== own.token || !isSuccessor)
    throw new CommandError(`--cluster-file does not follow from the file of this host. ${DRAW}`);
  if (own.formerSecret !== undefined)
    throw new CommandError('a rotation to another secret is unfinished. Run "quoin rotate drop" first');
  return { ...own, nextSecret: next };
}

function fileAfter(step: Step, own: ClusterFile, given: Arguments): ClusterFile {
  const { secret, nextSecret, formerSecret } = own;
  if (step === 'trust') return trusting(own, readClusterFile(given.text('cluster-file')));
  if (step === 'present') {
    if (nextSecret !== undefined)
      return { ...own, secret: nextSecret, nextSecret: undefined, formerSecret: secret };
    if (formerSecret !== undefined) return own;
    throw new CommandError('this host has only one secret. Begin with "quoin rotate trust"');
  }
  if (nextSecret !== undefined)
    throw new CommandError('this host still presents the old secret. Run "quoin rotate present" first');
  if (formerSecret === undefined) return own;
  return {
    ...own,
    formerSecret: undefined,
    oldBackupKeys: [backupKeyOf(formerSecret), ...own.oldBackupKeys],
  };
}

/** Returns what the operator must confirm before the step, if anything. */
async function warningBefore(
  step: Step,
  host: RotatingHost,
  cluster: RotatingCluster,
): Promise<string | undefined> {
  if (step === 'trust') return undefined;
  if (step === 'present') {
    return `from this step on, the members and the backup use the new secret. Make sure of this first:
  Every application has been started with the ca.crt that has both CAs (${host.authorityPath}).
  Those that log in by a certificate have new ones, or get them before the next step.
  The new cluster file is in your safe place.
  Administrators have new access files ("quoinctl cert issue").
  Backup jobs have new backup files ("quoinctl cluster-file --backup-only").`;
  }
  const isNew = (serial: string): boolean => serial.startsWith(serialPrefixOf(host.file.secret));
  const stale = (await cluster.users()).filter(
    ({ roles }) => listedSerials(roles).length > 0 && !listedSerials(roles).some(isNew),
  );
  const connected = [...new Set(cluster.members.flatMap(({ secrets }) => secrets?.oldLogins ?? []))];
  if (stale.length + connected.length === 0) return undefined;
  const lines = [
    'this step ends the certificates of the old secret.',
    stale.length > 0 && `  These users have no other: ${listOf(stale)}.`,
    connected.length > 0 &&
      `  These users are connected with one now: ${listOf(connected.map((name) => ({ name })))}.`,
    'Give them new ones with "quoinctl cert issue", and restart their applications. Access files need new copies too.',
  ];
  return lines.filter(Boolean).join('\n');
}

const ROOT_OUTCOMES = {
  derived: 'Root has the password of the new cluster file.',
  other: `Root's password was not the derived one, and stays. If you have not set it, somebody else has. Change it with "quoinctl user passwd root".`,
};

async function finish(host: RotatingHost, cluster: RotatingCluster): Promise<void> {
  // A host that has joined since, or that has never rotated, knows no former password.
  if (existsSync(formerPasswordPath(host.clusterPath))) {
    const { rootPassword } = await host.awaitMember(
      (secrets) => (secrets.rootPassword ?? 'former') !== 'former',
      'root still has the password of the old secret, which the leader should have replaced',
    );
    console.log(`The rotation is finished. ${ROOT_OUTCOMES[rootPassword as keyof typeof ROOT_OUTCOMES]}`);
  } else console.log('No member has a second secret. To begin a rotation, run "quoin rotate trust".');
  const users = await cluster.users();
  const members = cluster.members.map(({ name, peerUrls }) => ({ name: `${name} (${peerUrls.join()})` }));
  const kept = NOT_ROTATED.filter((name) => host.settings.get(name));
  const lines = [
    '\nWhoever had the old secret could have added members, users or roles. Check these:',
    `  Members: ${listOf(members)}`,
    `  Users: ${listOf(users)}`,
    `  Holders of the role root: ${listOf(users.filter(({ roles }) => roles.includes('root')))}`,
    `\nGive applications ${host.authorityPath}, which no longer trusts the old secret. Access files and backup files need new copies too.`,
    'If a tool deploys the cluster file to the hosts, give it the new one.',
    host.file.backupUrl && "Replace the bucket's credentials, if they have leaked with the secret.",
    kept.length > 0 &&
      `A rotation does not replace the keys or passwords of these settings: ${kept.join(', ')}.`,
  ];
  console.log(lines.filter(Boolean).join('\n'));
}

const DONE = {
  trust: 'This member trusts both secrets.',
  present: 'This member presents the new secret.',
  drop: 'This member has only the new secret.',
};

const NEXT = {
  trust: (host: RotatingHost) =>
    `All members do. Give applications ${host.authorityPath}, which has both CAs, and new certificates with "quoinctl cert issue". Then run "quoin rotate present" on each host.`,
  present: () => 'All members do. Run "quoin rotate drop" on each host.',
};

export async function rotate(given: Arguments): Promise<void> {
  const step = STEPS.find((each) => each === given.args[0]);
  if (step === undefined || given.args.length > 1)
    throw new ToolFlagError('name one step: trust, present or drop');
  if ((step === 'trust') !== given.isGiven('cluster-file'))
    throw new ToolFlagError(`the step trust, and no other, needs --cluster-file. ${DRAW}`);
  const host = new RotatingHost(resolve(given.text('config-dir') || defaultDirectories().configDir));
  const file = fileAfter(step, host.file, given);
  const target = idOf(file.nextSecret ?? file.secret);
  const lacking = ({ members }: RotatingCluster) =>
    members.filter(
      ({ secrets }) => secrets === undefined || stepsTaken(secrets, target) <= STEPS.indexOf(step),
    );
  const before = await host.survey(host.file);
  const obstacle = obstacleTo(step, target, before.members);
  if (obstacle !== undefined) throw new CommandError(obstacle);
  if (file !== host.file) {
    const warning = await warningBefore(step, host, before);
    if (warning !== undefined && given.is('yes')) console.error(`warning: ${warning}`);
    else if (warning !== undefined)
      throw new CommandError(`${warning}\nTo go on, repeat this command with --yes`);
  }
  await host.write(file);
  await host.awaitMember(
    (secrets) => stepsTaken(secrets, target) > STEPS.indexOf(step),
    `this host's member has not taken the step from ${host.clusterPath}`,
  );
  const after = await host.survey(file);
  if (lacking(after).length > 0)
    console.log(`${DONE[step]} Run the same command on ${listOf(lacking(after))}.`);
  else if (step === 'drop') await finish(host, after);
  else console.log(`${DONE[step]} ${NEXT[step](host)}`);
}
