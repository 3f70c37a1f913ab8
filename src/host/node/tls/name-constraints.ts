/**
 * The names an authority may sign for (RFC 5280, section 4.2.1.10), as Go reads them: hosts and the hosts of URIs by
 * their last labels, addresses by networks, mailboxes by their domain or as a whole.
 */
import { isIP } from 'node:net';
import { DerReader, DerTag, explicitTag } from './der-reader.ts';
import { addressText, asciiText, type GeneralNames, NameKind } from './general-names.ts';

interface Subtrees {
  readonly hosts: readonly string[];
  readonly uris: readonly string[];
  readonly emails: readonly string[];
  /** Address and mask, one after the other. */
  readonly networks: readonly Buffer[];
}

export interface NameConstraints {
  readonly permitted: Subtrees;
  readonly excluded: Subtrees;
  /** There are constraints for names of other kinds. */
  readonly hasUnknown: boolean;
}

/** Throws for what Go cannot read. */
export function readNameConstraints(value: Buffer): NameConstraints {
  const outer = new DerReader(value);
  const reader = new DerReader(outer.take(DerTag.SEQUENCE));
  const permitted = readSubtrees(reader.takeIf(explicitTag(0)));
  const excluded = readSubtrees(reader.takeIf(explicitTag(1)));
  if (!outer.isAtEnd || !reader.isAtEnd) throw new Error('x509: invalid NameConstraints extension');
  if (permitted.count + excluded.count === 0) throw new Error('x509: empty name constraints extension');
  return { permitted, excluded, hasUnknown: permitted.hasUnknown || excluded.hasUnknown };
}

function readSubtrees(content: Buffer | undefined): Subtrees & { count: number; hasUnknown: boolean } {
  const found = {
    hosts: [] as string[],
    uris: [] as string[],
    emails: [] as string[],
    networks: [] as Buffer[],
    count: 0,
    hasUnknown: false,
  };
  const reader = new DerReader(content ?? Buffer.alloc(0));
  while (!reader.isAtEnd) {
    const { tag, content: base } = new DerReader(reader.take(DerTag.SEQUENCE)).next();
    found.count++;
    if (tag === NameKind.ADDRESS) found.networks.push(checkedNetwork(base));
    else if (tag === NameKind.HOST) found.hosts.push(checkedDomain(base));
    else if (tag === NameKind.URI) {
      if (isIP(asciiText(base)) !== 0) throw new Error('x509: a URI constraint cannot be an IP address');
      found.uris.push(checkedDomain(base));
    } else if (tag === NameKind.EMAIL) {
      found.emails.push(base.includes('@') ? mailboxOf(asciiText(base)).text : checkedDomain(base));
    } else found.hasUnknown = true;
  }
  return found;
}

function checkedNetwork(base: Buffer): Buffer {
  const mask = base.subarray(base.length / 2);
  const bits = [...mask].map((byte) => byte.toString(2).padStart(8, '0')).join('');
  if ((base.length === 8 || base.length === 32) && /^1*0*$/.test(bits)) return base;
  throw new Error('x509: IP constraint is malformed');
}

function checkedDomain(base: Buffer): string {
  const domain = asciiText(base);
  if (domain !== '.' && isDomain(domain.replace(/^\./, ''))) return domain;
  throw new Error(`x509: failed to parse name constraint ${JSON.stringify(domain)}`);
}

/** Labels that are not empty, of characters that can be seen; or nothing at all. */
function isDomain(text: string): boolean {
  return text === '' || /^[!-\-/-~]+(?:\.[!-\-/-~]+)*$/.test(text);
}

/** The domain in lower case. Quoted local parts, which Go reads, are out of use: they are refused. */
function mailboxOf(email: string): { domain: string; text: string } {
  const match = /^([A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+(?:\.[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+)*)@(.+)$/.exec(email);
  if (match === null || !isDomain(match[2]!))
    throw new Error(`cannot parse rfc822Name ${JSON.stringify(email)}`);
  const domain = match[2]!.toLowerCase();
  return { domain, text: `${match[1]}@${domain}` };
}

/** `.example.com` matches only subdomains; `example.com` also matches itself. */
function isBelow(domain: string, constraint: string): boolean {
  const [name, wanted] = [domain.toLowerCase(), constraint.toLowerCase()];
  if (wanted === '' || name === wanted) return true;
  return name.endsWith(wanted.startsWith('.') ? wanted : `.${wanted}`);
}

/** `*.example.com` covers each of its hosts, including an excluded one. */
function standsFor(host: string, excluded: string): boolean {
  const parent = excluded.toLowerCase().replace(/^[^.]*/, '');
  return host.startsWith('*') && parent !== '' && host.toLowerCase().replace(/^[^.]*/, '') === parent;
}

function isWithin(address: Buffer, network: Buffer): boolean {
  const { length } = address;
  if (network.length !== 2 * length) return false;
  return address.every((byte, i) => ((byte ^ network[i]!) & network[length + i]!) === 0);
}

/** Returns a URI's host. A URI without one cannot be checked against constraints. */
function hostOfUri(uri: string): string {
  const host = /^[a-z][a-z0-9+.-]*:\/\/(?:[^/?#]*@)?(\[[^\]]*\]|[^/?#:]*)/i.exec(uri)?.[1] ?? '';
  if (host === '' || host.startsWith('[') || isIP(host) !== 0 || !isDomain(host)) {
    throw new Error(`URI (${JSON.stringify(uri)}) cannot be matched against constraints`);
  }
  return host;
}

interface Check<T, C> {
  readonly kind: string;
  readonly names: readonly T[];
  readonly permitted: readonly C[];
  readonly excluded: readonly C[];
  matches(name: T, constraint: C): boolean;
  isExcluded?(name: T, constraint: C): boolean;
  text(name: T): string;
}

function problemOf<T, C>(check: Check<T, C>): string | undefined {
  const { kind, permitted, excluded, matches } = check;
  for (const name of check.names) {
    const text = JSON.stringify(check.text(name));
    if (permitted.length > 0 && !permitted.some((each) => matches(name, each))) {
      return `${kind} ${text} is not permitted by any constraint`;
    }
    if (excluded.some((each) => matches(name, each) || check.isExcluded?.(name, each) === true)) {
      return `${kind} ${text} is excluded by a constraint`;
    }
  }
  return undefined;
}

/** Returns why the authority may not sign these names, or undefined if it may. */
export function constraintProblem(
  names: GeneralNames,
  { permitted, excluded }: NameConstraints,
): string | undefined {
  const bad = names.hosts.find((host) => !isDomain(host));
  if (bad !== undefined) return `cannot parse dnsName ${JSON.stringify(bad)}`;
  try {
    const same = (name: string): string => name;
    return (
      problemOf({
        kind: 'IP address',
        names: names.addresses,
        permitted: permitted.networks,
        excluded: excluded.networks,
        matches: isWithin,
        text: addressText,
      }) ??
      problemOf({
        kind: 'DNS name',
        names: names.hosts,
        permitted: permitted.hosts,
        excluded: excluded.hosts,
        matches: isBelow,
        isExcluded: standsFor,
        text: same,
      }) ??
      problemOf({
        kind: 'URI',
        names: names.uris.map(hostOfUri),
        permitted: permitted.uris,
        excluded: excluded.uris,
        matches: isBelow,
        isExcluded: standsFor,
        text: same,
      }) ??
      problemOf({
        kind: 'email address',
        names: names.emails.map(mailboxOf),
        permitted: permitted.emails,
        excluded: excluded.emails,
        matches: ({ domain, text }, constraint) =>
          constraint.includes('@') ? text === constraint : isBelow(domain, constraint),
        text: ({ text }) => text,
      })
    );
  } catch (error) {
    return (error as Error).message;
  }
}
