/** Matches the names in a certificate by Go's rules: the common name never matches a host. */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { canonicalAddress } from '../../../base/stdx/index.ts';
import { addressText } from './general-names.ts';
import type { ParsedCertificate } from './parsed-certificate.ts';

export interface AlternativeNames {
  readonly ips: readonly string[];
  readonly hosts: readonly string[];
}

export function alternativeNames({ names }: ParsedCertificate): AlternativeNames {
  return { ips: (names?.addresses ?? []).map(addressText), hosts: names?.hosts ?? [] };
}

/** Go treats an address with a zone as a host name. */
function isAddress(host: string): boolean {
  return isIP(host) !== 0 && !host.includes('%');
}

/** ASCII letters alone: certificates have no others. */
function lowerCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** As hosts are named in practice, underscores included. */
const LABEL = /^[a-z0-9_][a-z0-9_-]*$/;

function isHostName(labels: readonly string[], isPattern: boolean): boolean {
  if (isPattern && labels.length === 1 && labels[0] === '*') return false;
  return labels.every((label, i) => LABEL.test(label) || (isPattern && i === 0 && label === '*'));
}

/**
 * A wildcard must be the whole first label, and even `*.etcd` is allowed. Invalid host names match only
 * literally.
 */
function isSameHost(pattern: string, host: string): boolean {
  const wanted = lowerCase(pattern).split('.');
  const given = lowerCase(host).replace(/\.$/, '').split('.');
  if (!isHostName(wanted, true) || !isHostName(given, false)) {
    return host !== '' && host !== '.' && lowerCase(pattern) === lowerCase(host);
  }
  return (
    wanted.length === given.length &&
    wanted.every((label, i) => (i === 0 && label === '*') || label === given[i])
  );
}

/** True if the certificate is valid for the host, which may be an address. */
export function isForHost(certificate: ParsedCertificate, host: string): boolean {
  const { ips, hosts } = alternativeNames(certificate);
  if (isAddress(host)) return ips.includes(canonicalAddress(host));
  return hosts.some((pattern) => isSameHost(pattern, host));
}

/** A client shows the same certificate on each connection, and reading its subject converts all of it. */
const commonNames = new WeakMap<X509Certificate, string>();

/** The common name of the subject, '' if there is none; the last of several, as in Go. */
export function commonNameOf(certificate: X509Certificate): string {
  return commonNames.getOrInsertComputed(certificate, () => {
    const name = certificate.toLegacyObject().subject.CN as string | string[] | undefined;
    return (Array.isArray(name) ? name.at(-1) : name) ?? '';
  });
}

/** Go's error text for a certificate that does not match the host. */
export function hostMismatchText(certificate: ParsedCertificate, host: string): string {
  const { ips, hosts } = alternativeNames(certificate);
  if (certificate.names === undefined && isSameHost(commonNameOf(certificate.source), host)) {
    return 'x509: certificate relies on legacy Common Name field, use SANs instead';
  }
  const valid = isAddress(host) ? ips : hosts;
  if (valid.length > 0) return `x509: certificate is valid for ${valid.join(', ')}, not ${host}`;
  return isAddress(host)
    ? `x509: cannot validate certificate for ${host} because it doesn't contain any IP SANs`
    : `x509: certificate is not valid for any names, but wanted to match ${host}`;
}
