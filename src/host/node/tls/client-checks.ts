/**
 * Checks of a client's certificate beyond its chain, as in etcd: its name is allowed, and (for
 * members) it comes from where it says.
 */
import { addressesOf, namesOf } from '../net/host-resolver.ts';
import { alternativeNames, commonNameOf, hostMismatchText, isForHost } from './certificate-names.ts';
import type { ParsedCertificate } from './parsed-certificate.ts';
import type { TlsSettings } from './settings.ts';

const NOT_ALLOWED = 'client certificate authentication failed';

/** Returns why the allow lists exclude the certificate, or undefined if it is allowed. */
export function exclusionOf(certificate: ParsedCertificate, settings: TlsSettings): string | undefined {
  const { allowedNames, allowedHostnames } = settings;
  if (allowedHostnames.length > 0) {
    if (allowedHostnames.some((host) => isForHost(certificate, host))) return undefined;
    return `${NOT_ALLOWED}: it matches none of the allowed hostnames`;
  }
  if (allowedNames.length === 0) return undefined;
  const name = commonNameOf(certificate.source);
  if (allowedNames.includes(name)) return undefined;
  return `${NOT_ALLOWED}: its common name ${JSON.stringify(name)} is not allowed`;
}

/** Why a certificate may not come from an address; undefined if it may. One without alternative names may. */
export async function foreignAddress(
  certificate: ParsedCertificate,
  address: string,
): Promise<string | undefined> {
  const { ips, hosts } = alternativeNames(certificate);
  if (ips.length > 0 && isForHost(certificate, address)) return undefined;
  if (hosts.length === 0) return ips.length === 0 ? undefined : hostMismatchText(certificate, address);
  if (await isAddressOf(hosts, address)) return undefined;
  const quoted = hosts.map((host) => JSON.stringify(host)).join(' ');
  return `tls: ${JSON.stringify(address)} does not match any of DNSNames [${quoted}]`;
}

/**
 * Checks by forward lookup of the hosts, then by reverse lookup of the address, where `*` matches any number
 * of labels. The lookups run side by side, because the name of a lost member must not keep the others out.
 */
async function isAddressOf(hosts: readonly string[], address: string): Promise<boolean> {
  const endings = hosts.filter((host) => host.startsWith('*.')).map((host) => host.slice(1));
  const names = hosts.filter((host) => !host.startsWith('*.'));
  const byAddress = async (): Promise<boolean> =>
    (await namesOf(address)).some(
      (name) => names.includes(name) || endings.some((ending) => name.endsWith(ending)),
    );
  const checks = names.map(async (name) => (await addressesOf(name)).includes(address));
  if (endings.length > 0) return isAnyTrue([...checks, byAddress()]);
  return (await isAnyTrue(checks)) || byAddress();
}

/** Resolves as soon as one is true. A failure counts as false. */
function isAnyTrue(checks: readonly Promise<boolean>[]): Promise<boolean> {
  return Promise.any(checks.map(async (check) => (await check) || Promise.reject())).catch(() => false);
}
