/** Clusters that are open to every client. */
import { type Facts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';
import { isPublic } from '../hosts.js';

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
