/** Whether the certificates of clients also open the peer port, where no role restricts them. */
import type { TlsSource } from './reloading-files.ts';
import { asksForCertificate } from './settings.ts';

/** The check of a peer's address does not count, because a certificate without alternative names passes it. */
export function admitsClientsAsPeers(clients: TlsSource, peers: TlsSource): boolean {
  const { allowedNames, allowedHostnames, trustedCaFile } = peers.settings;
  if (!asksForCertificate(clients.settings) || !asksForCertificate(peers.settings)) return false;
  if (allowedNames.length + allowedHostnames.length > 0) return false;
  if (clients.settings.trustedCaFile === trustedCaFile) return true;
  return peers.current().authorities().vouchesForAny(clients.current().authorities());
}
