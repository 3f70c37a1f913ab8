/** Who publishes Quoin, and where. All of it comes from one file, which is empty until the project has a publisher. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUOIN_VERSION } from '../../src/rpc/wire/version.ts';
import { git, REPOSITORY, ReleaseError } from './tools.ts';

const FILE = 'deploy/publisher.json';

export const REGISTRY = /^(localhost|[a-z\d-]+(?=[.:]))[a-z\d.-]*(:\d+)?(\/[a-z\d._-]+)*$/;

const FORMS = {
  repository: [/^https:\/\/\S+[^/\s](?<!\.git)$/, 'the https URL of the repository\'s page, without ".git"'],
  registry: [REGISTRY, 'the host and path of an OCI registry, in lower case'],
  maintainerName: [/^[^<>,\n]+$/, 'a name without a comma or an address'],
  maintainerEmail: [/^[^\s<>@]+@[^\s<>@]+\.\w+$/, 'an email address'],
  securityContact: [/^(https:\/\/\S+|[^\s<>@]+@[^\s<>@]+\.\w+)$/, 'an https URL or an email address'],
} as const;

/** A field is empty until it has been filled in. */
export type Publisher = Readonly<Record<keyof typeof FORMS, string>>;

const FIELDS = Object.keys(FORMS) as (keyof Publisher)[];

export function readPublisher(path = join(REPOSITORY, FILE)): Publisher {
  const publisher: Publisher = JSON.parse(readFileSync(path, 'utf8'));
  for (const field of FIELDS) {
    const [value, [pattern, form]] = [publisher[field], FORMS[field]];
    if (typeof value !== 'string' || (value !== '' && !pattern.test(value)))
      throw new ReleaseError(`${FILE}: "${field}" must be ${form}`);
  }
  return publisher;
}

export function maintainerOf({ maintainerName, maintainerEmail }: Publisher): string | undefined {
  return maintainerName && maintainerEmail ? `${maintainerName} <${maintainerEmail}>` : undefined;
}

/** SECURITY.md with the contact in place of the link to it. */
export function securityPolicy({ securityContact }: Publisher): string {
  const text = readFileSync(join(REPOSITORY, 'SECURITY.md'), 'utf8');
  return securityContact
    ? text.replace(/\[the security contact\]\(.*?\)/, () => `<${securityContact}>`)
    : text;
}

/** The commit that is built, marked if the files differ from it. Undefined outside a clone. */
export function revision(): string | undefined {
  const commit = git('rev-parse', 'HEAD');
  return commit && (git('status', '--porcelain') === '' ? commit : `${commit}-dirty`);
}

/** Throws unless this checkout may be published as `tag`. */
export function requirePublishable(publisher: Publisher, tag: string): void {
  const empty = FIELDS.filter((field) => publisher[field] === '');
  if (empty.length > 0) throw new ReleaseError(`fill in ${empty.join(', ')} in ${FILE} before you publish`);
  if (tag !== `v${QUOIN_VERSION}`) throw new ReleaseError(`the tag must be v${QUOIN_VERSION}, not ${tag}`);
  const tagged = git('rev-parse', `refs/tags/${tag}^{commit}`);
  if (tagged === undefined || tagged !== revision())
    throw new ReleaseError(`the checkout must be the commit of the tag ${tag}, without changes`);
}
