/** Clusters that are open to every client, or whose clients could pass as members. */
import { type Facts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { isPublic } from '../hosts.ts';

/** etcd does not report whom its peer port trusts. */
export function checkPeerTrust({ members }: Facts): Finding[] {
  const trusting = members.filter(({ metrics }) => metrics?.sum('quoin_certificate_authority_shared') === 1);
  if (trusting.length === 0) return [];
  return [
    {
      severity: 'warning',
      code: 'client-can-join',
      subjects: trusting.map(nameOf),
      problem: "the peer port accepts certificates from the clients' CA, with any name",
      reason:
        "A client's certificate could join as a peer, and then read and change all keys whatever its role.",
      remedy:
        "Give the peers a CA of their own in --peer-trusted-ca-file, or list the members' names in --peer-cert-allowed-cn or --peer-cert-allowed-hostname.",
      commands: [],
    },
  ];
}

export function checkExposure({ members, isAuthEnabled }: Facts): Finding[] {
  if (isAuthEnabled !== false) return [];
  const open = members.flatMap((member) =>
    member.clientUrls
      .filter((url) => url.startsWith('http:') && isPublic(url))
      .map((url) => ({ name: nameOf(member), url })),
  );
  if (open.length === 0) return [];
  return [
    {
      severity: 'error',
      code: 'open-to-everybody',
      subjects: open.map(({ name }) => name),
      problem: `serves a public address without TLS or authentication: ${open.map(({ url }) => url).join(', ')}`,
      reason: 'Anyone who can reach the address can read, change and delete all keys.',
      remedy:
        'First block outside access to the port. Then enable TLS (--cert-file, --key-file, --trusted-ca-file) or authentication:',
      commands: ['user add root', 'auth enable'],
    },
  ];
}
