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
      problem: `serves at a public address without TLS and without users: ${open.map(({ url }) => url).join(', ')}`,
      reason: 'Whoever reaches the address can read, change and delete everything.',
      remedy:
        'Close the port to the outside first. Then serve by TLS (--cert-file, --key-file, --trusted-ca-file), or ask for users:',
      commands: ['user add root', 'auth enable'],
    },
  ];
}
