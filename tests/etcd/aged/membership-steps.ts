/** Changes of the membership, for members of either program. */
import { eventually, freePort, type Program } from '../../support/harness/index.ts';
import type { AgedCluster } from './aged-cluster.ts';
import type { AgedMember } from './aged-member.ts';

export async function addLearner(cluster: AgedCluster, program: Program): Promise<AgedMember> {
  const member = await cluster.newMember(program);
  cluster.note(`${member.name} (${program}) joins as a learner`);
  member.isLearner = true;
  member.initialCluster = cluster.initialCluster;
  const request = { peerUrls: [member.peerUrl], isLearner: true };
  await cluster.asRoot(
    (client, options) => client.cluster.memberAdd(request, options),
    undefined,
    /URLs already exists/,
  );
  // A new member exits if the one that it asks has not heard of it yet.
  await cluster.settle();
  const { members } = await cluster.asRoot((client, options) => client.cluster.memberList({}, options));
  member.id = members.find(({ peerUrls }) => peerUrls.includes(member.peerUrl))!.id;
  await eventually(() => cluster.start([member], '--initial-cluster-state=existing'));
  return member;
}

export async function promote(cluster: AgedCluster, member: AgedMember): Promise<void> {
  cluster.note(`${member.name} is promoted`);
  const { id } = member;
  await cluster.asRoot(
    (client, options) => client.cluster.memberPromote({ id }, options),
    undefined,
    /only promote a learner member$/,
  );
  member.isLearner = false;
  await cluster.settle();
}

export async function remove(cluster: AgedCluster, member: AgedMember): Promise<void> {
  cluster.note(`${member.name} is removed`);
  const other = cluster.serving.find((each) => each !== member)!;
  await cluster.lead(other);
  const { id } = member;
  await cluster.asRoot(
    (client, options) => client.cluster.memberRemove({ id }, options),
    other,
    /member not found/,
  );
  await cluster.drop(member);
  await cluster.settle();
}

/** The member must not be needed for a quorum. */
export async function changePeerUrl(cluster: AgedCluster, member: AgedMember): Promise<void> {
  cluster.note(`${member.name} gets another peer URL`);
  await member.stop('SIGTERM');
  member.peerPort = await freePort();
  const request = { id: member.id, peerUrls: [member.peerUrl] };
  await cluster.asRoot((client, options) => client.cluster.memberUpdate(request, options));
  await cluster.settle();
  await cluster.start([member]);
}

/** False for a learner that the member list shows as a voter, which etcd can never promote. */
export async function isPromotable(cluster: AgedCluster, member: AgedMember): Promise<boolean> {
  const { members } = await cluster.asRoot((client, options) => client.cluster.memberList({}, options));
  return members.some(({ id, isLearner }) => id === member.id && isLearner);
}

/** One random change. There is at most one learner at a time. */
export async function changeMembership(cluster: AgedCluster, program: Program): Promise<void> {
  const { prng, voters } = cluster;
  const learner = cluster.members.find(({ isLearner }) => isLearner);
  if (learner !== undefined) {
    const isKept = prng.chance(0.6) && (await isPromotable(cluster, learner));
    return isKept ? promote(cluster, learner) : remove(cluster, learner);
  }
  if (voters.length >= 3 && prng.chance(0.4)) return changePeerUrl(cluster, prng.pick(voters));
  if (voters.length >= prng.between(3, 4)) return remove(cluster, prng.pick(voters));
  const added = await addLearner(cluster, program);
  if (prng.chance(0.25)) await changePeerUrl(cluster, added);
  else if (prng.chance(0.85)) await promote(cluster, added);
}
