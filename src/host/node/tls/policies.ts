/** Certificate policies along a chain (RFC 5280, section 6.1, as Go applies it), for a verifier that accepts any policy. */
import { DerReader, DerTag, implicitTag, isIdentifier } from './der-reader.ts';

/** Object identifiers are in hexadecimal. A count says how many more certificates may follow before its rule applies. */
export interface Policies {
  policies?: readonly string[];
  policyMappings?: readonly (readonly [issuers: string, subjects: string])[];
  requireExplicitPolicy?: number;
  inhibitPolicyMapping?: number;
  inhibitAnyPolicy?: number;
}

interface Link extends Readonly<Policies> {
  readonly subject: string;
  readonly issuer: string;
}

/** The deepest level of the policy tree: each valid policy, with those that it expects of the next certificate. */
type Level = Map<string, readonly string[]>;

const ANY_POLICY = '551d2000';

export function readPolicies(value: Buffer): Policies {
  const ids = DerReader.ofSequence(value)
    .sequences()
    .map((policy) => policy.take(DerTag.OBJECT_IDENTIFIER));
  const policies = ids.map((id) => id.toString('hex'));
  if (!ids.every(isIdentifier) || new Set(policies).size < ids.length) {
    throw new Error('x509: invalid certificate policies');
  }
  return { policies };
}

export function readPolicyMappings(value: Buffer): Policies {
  const id = (pair: DerReader): string => pair.take(DerTag.OBJECT_IDENTIFIER).toString('hex');
  return {
    policyMappings: DerReader.ofSequence(value)
      .sequences()
      .map((pair) => [id(pair), id(pair)]),
  };
}

export function readPolicyConstraints(value: Buffer): Policies {
  const reader = DerReader.ofSequence(value);
  const count = (tag: number): number =>
    reader.tag === tag ? countOf(reader.takeInteger(tag)) : Number.POSITIVE_INFINITY;
  return { requireExplicitPolicy: count(implicitTag(0)), inhibitPolicyMapping: count(implicitTag(1)) };
}

export function readInhibitAnyPolicy(value: Buffer): Policies {
  return { inhibitAnyPolicy: countOf(new DerReader(value).takeInteger()) };
}

/** Go ignores a negative count. */
function countOf(integer: number): number {
  return integer < 0 ? Number.POSITIVE_INFINITY : integer;
}

/** `chain` begins with the certificate that was shown. The policies of its last one, the trusted one, do not count. */
export function arePoliciesValid(chain: readonly Link[]): boolean {
  let level: Level | undefined = new Map([[ANY_POLICY, [ANY_POLICY]]]);
  let [untilExplicit, untilNoMapping, untilNoAny] = [chain.length, chain.length, chain.length];
  for (let i = chain.length - 2; i >= 0; i--) {
    const link = chain[i]!;
    const { policies = [] } = link;
    const isSelfIssued = link.subject === link.issuer;
    const mayUseAny = untilNoAny > 0 || (i > 0 && isSelfIssued);
    level = level && policies.length > 0 ? nextLevel(level, policies, mayUseAny) : undefined;
    if (i === 0) {
      const isRequired = untilExplicit <= 1 || link.requireExplicitPolicy === 0;
      return !isRequired || (level?.size ?? 0) > 0;
    }
    if (level !== undefined && !applyMappings(level, link, untilNoMapping > 0)) return false;
    const lowered = (left: number, limit = left): number =>
      Math.min(limit, isSelfIssued ? left : Math.max(0, left - 1));
    untilExplicit = lowered(untilExplicit, link.requireExplicitPolicy);
    untilNoMapping = lowered(untilNoMapping, link.inhibitPolicyMapping);
    untilNoAny = lowered(untilNoAny, link.inhibitAnyPolicy);
  }
  return true;
}

function nextLevel(level: Level, policies: readonly string[], mayUseAny: boolean): Level {
  const expected = new Set([...level.values()].flat());
  const named = policies.filter((id) => id !== ANY_POLICY && (expected.has(id) || level.has(ANY_POLICY)));
  const inherited = mayUseAny && policies.includes(ANY_POLICY) ? expected : [];
  return new Map([...named, ...inherited].map((id) => [id, [id]]));
}

/** False if a mapping names anyPolicy, which makes the chain invalid. */
function applyMappings(level: Level, { policyMappings = [] }: Link, mayMap: boolean): boolean {
  if (!mayMap) {
    for (const [from] of policyMappings) level.delete(from);
    return true;
  }
  const mapped = new Map<string, string[]>();
  for (const [from, to] of policyMappings) {
    if (from === ANY_POLICY || to === ANY_POLICY) return false;
    if (!mapped.has(from)) mapped.set(from, []);
    mapped.get(from)!.push(to);
  }
  for (const [from, expected] of mapped)
    if (level.has(from) || level.has(ANY_POLICY)) level.set(from, expected);
  return true;
}
