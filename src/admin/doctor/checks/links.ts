/** Broken links, which a detour hides from the clients. */
import { detoursOf, isIndispensableRelay } from '../detours.ts';
import { type Facts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

export function checkLinks(facts: Facts): Finding[] {
  const detours = detoursOf(facts);
  return detours.map(({ ends, relays }) => {
    const via = relays.map(nameOf).join(' and ');
    const needed = relays.filter((relay) => isIndispensableRelay(facts, detours, relay)).map(nameOf);
    const urls = ends.map(({ peerUrls }) => peerUrls.join(', ')).join(' and ');
    const finding: Finding = {
      severity: 'warning',
      code: 'link-broken',
      subjects: ends.map(nameOf),
      problem: `the link between them is broken, so their messages go through ${via}`,
      reason: 'Clients are served, but the cluster may tolerate fewer failures.',
      remedy: `Check the firewalls, proxies and MTU between ${urls}, in both directions. Repair the link before you stop or restart ${via}. See "A link is broken" in docs/OPERATING.md.`,
      commands: [],
    };
    if (needed.length === 0) return finding;
    const reason = `Clients are served, but the cluster loses its quorum if ${needed.join(' or ')} stops.`;
    return { ...finding, severity: 'error', variant: 'quorum', reason };
  });
}
