/**
 * A file with the variables that give access to a bucket, in the form of a shell script, of systemd or of `~/.aws/credentials`.
 * A line to which these would give different values is a problem. No message quotes the file, because any part may be a secret.
 */
import { readFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { fileText, NOT_TEXT } from '../../../base/stdx/index.ts';
import { type Environment, LocationError, parseLocation } from './location.ts';

export class CredentialsError extends Error {
  override readonly name = 'CredentialsError';
}

export interface CredentialsUse {
  readonly path: string;
  /** What the file contains, if the caller has read it. */
  readonly content?: Buffer | undefined;
  /** The archives that will be opened. Empty ones are skipped. */
  readonly urls: readonly string[];
  readonly environment: Environment;
}

const USED_NAME = /^AWS_\w+$|^(HTTPS?|NO)_PROXY$/;
const OTHER_ENDPOINT_NAME =
  /^((\w+_)?(AWS|S3|MINIO|R2|B2)_|RCLONE_\w+_)?ENDPOINTS?(_URL)?$(?<!^AWS_ENDPOINT_URL)|^((AWS_)?S3|MINIO)_(HOST|URL)$|^AWS_ENDPOINT_URI$|^HOST_BASE$/;
const OTHER_KEY_NAME = /(^|_)(ACCESS_KEY(_ID)?|SECRET(_ACCESS)?_KEY)$/;
const PROFILE_SETTING = /^(ROLE_ARN|CREDENTIAL_PROCESS|SSO_\w+|CA_BUNDLE|USE_(FIPS|DUALSTACK)_ENDPOINT)$/;

const ASSIGNMENT = /^(?:export\s+)?([\w.-]+)\s*=(.*)$/s;
/** A comment begins only after white space. */
const VALUE =
  /^(?:\s*'(?<literal>[^']*)'|\s*"(?<quoted>[^"]*)"|\s*(?<word>(?<!\s)#\S*|[^\s#]\S*)|)(?<rest>.*)$/s;
const QUOTE_IT = 'If that belongs to the value, put the value in single quotes';

const variableOf = (name: string): string =>
  name.replace(/^(?=(region|endpoint_url)$)/, 'aws_').toUpperCase();

/** Reads what follows the `=`. */
function readValue(text: string): { value: string } | { problem: string } {
  const { literal, quoted, word = '', rest = '' } = VALUE.exec(text)!.groups!;
  const extra = rest.replace(/\s+(#.*)?$/s, '');
  const unquoted = word + extra;
  const expandable = quoted ?? unquoted;
  if (/\$\{|\$\(.*\)|`.*`/.test(expandable))
    return {
      problem: `has a variable or a command, which is not expanded. Write the value itself. ${QUOTE_IT}`,
    };
  if (/[\s;&][a-z_]\w*=/i.test(unquoted) || /^\s+AWS_\w+=/.test(text))
    return { problem: `has a second assignment. Give each variable its own line. ${QUOTE_IT}` };
  if (unquoted.endsWith(';')) return { problem: `ends with ";". Remove it. ${QUOTE_IT}` };
  if (expandable.includes('\\')) return { problem: `has a backslash. ${QUOTE_IT}` };
  if (/['"‘’“”]/.test(word)) return { problem: 'has quotes that are not one plain pair around the value' };
  if (extra !== '') return { problem: `has more text after the value. ${QUOTE_IT}` };
  return { value: literal ?? quoted ?? word };
}

/** Returns the variables of the lines that are clear, and the problems of the others by their numbers. */
function readLines(text: string) {
  const found = new Map<string, { value: string; line: number }>();
  const problems = new Map<number, string>();
  for (const [at, content] of text.split('\n').entries()) {
    if (/^\s*($|[#;]|\[[^\]]*\]\s*($|[#;]))/.test(content)) continue;
    const line = at + 1;
    const [, name, rest = ''] = ASSIGNMENT.exec(content.trim()) ?? [];
    const read = name === undefined ? { problem: 'is not of the form NAME=VALUE' } : readValue(rest);
    if ('problem' in read) {
      problems.set(line, read.problem);
      continue;
    }
    const earlier = found.get(variableOf(name!));
    if (earlier !== undefined && earlier.value !== read.value)
      problems.set(line, `is a second assignment to the variable of line ${earlier.line}. Keep only one`);
    found.set(variableOf(name!), { value: read.value, line });
  }
  return { found, problems };
}

/** True if the variables give the setting, or else the URL of every bucket does. */
function isSet(setting: 'endpoint' | 'region', urls: readonly string[], variables: Environment): boolean {
  try {
    const locations = urls.filter(Boolean).map((url) => parseLocation(url, variables));
    const buckets = locations.some(({ kind }) => kind === 's3')
      ? locations
      : [parseLocation('s3://any', variables)];
    return buckets.every((each) => each.kind !== 's3' || each[setting] !== undefined);
  } catch (error) {
    // The caller reports the wrong URL, with the name of its flag.
    if (error instanceof LocationError) return true;
    throw error;
  }
}

/** Without these settings, requests would go to another server or have another identity than the file's author expects. */
function problemOfName(name: string, variables: Environment, use: CredentialsUse): string | undefined {
  const all = { ...use.environment, ...variables };
  if (/^(S3_)?REGION$/.test(name) && !isSet('region', use.urls, all))
    return "has another program's name for the region, and no region is set. Name it AWS_REGION";
  if (OTHER_ENDPOINT_NAME.test(name) && !isSet('endpoint', use.urls, all))
    return "has another program's name for the endpoint, and no endpoint is set. Name it AWS_ENDPOINT_URL";
  if (OTHER_KEY_NAME.test(name) && !(variables['AWS_ACCESS_KEY_ID'] && variables['AWS_SECRET_ACCESS_KEY']))
    return /^AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY)$/.test(name)
      ? undefined
      : "has another program's name for a key. Use AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
  return PROFILE_SETTING.test(name)
    ? 'has a setting that works only in a profile in ~/.aws. Move it there, and set AWS_PROFILE'
    : undefined;
}

/**
 * For a member, which must start with any file that release 0.10 took. So it reads unclear lines as that did, and returns
 * the first problem. Sets the variables in this process, because the AWS SDK and the process that verifies a backup look
 * there. Throws {@link CredentialsError} if the file has nothing to use.
 */
export function useCredentialsDespiteProblems(use: CredentialsUse): {
  variables: Record<string, string>;
  problem: string | undefined;
} {
  const { path, content } = use;
  const refuse = (problem: string): never => {
    throw new CredentialsError(`--backup-credentials: ${problem}`);
  };
  let bytes: Buffer;
  try {
    bytes = content ?? readFileSync(path);
  } catch (error) {
    return refuse((error as Error).message);
  }
  const text = fileText(bytes) ?? refuse(`${path} ${NOT_TEXT}`);
  const [, second] = text.split('\n').flatMap((line, at) => (/^\s*\[/.test(line) ? at + 1 : []));
  if (second !== undefined) refuse(`line ${second} of ${path} begins a second profile. Keep only one`);
  const { found, problems } = readLines(text);
  const guessed = problems.size === 0 ? [] : Object.entries(parseEnv(text.replace(/^\s*\[.*/m, '')));
  const variables = Object.fromEntries(
    [
      ...guessed.map(([name, value = '']) => [variableOf(name), value] as const),
      ...[...found].map(([name, { value }]) => [name, value] as const),
    ].filter(([name]) => USED_NAME.test(name)),
  );
  for (const [name, { line }] of found) {
    const problem = problemOfName(name, variables, use);
    if (problem !== undefined) problems.set(line, problem);
  }
  const [first] = [...problems].sort(([a], [b]) => a - b);
  const problem = first && `line ${first[0]} of ${path} ${first[1]}`;
  if (Object.keys(variables).length === 0) {
    const wanted = `${path} must have lines such as AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=...`;
    refuse(problem === undefined ? wanted : `${wanted}, but ${problem}`);
  }
  Object.assign(process.env, variables);
  return { variables, problem: problem && `--backup-credentials: ${problem}` };
}

/** For a command, which refuses a file with any problem. Throws {@link CredentialsError}. */
export function useBackupCredentials(use: CredentialsUse): Record<string, string> {
  const { variables, problem } = useCredentialsDespiteProblems(use);
  if (problem !== undefined) throw new CredentialsError(problem);
  return variables;
}
