/** A file with the variables that give access to a bucket, in the form of a shell script, of systemd or of `~/.aws/credentials`. */
import { readFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { fileText, NOT_TEXT } from '../../../base/stdx/index.ts';

export class CredentialsError extends Error {
  override readonly name = 'CredentialsError';
}

/** Sets its variables in this process, because the AWS SDK and the process that verifies a backup look there. Throws {@link CredentialsError}. */
export function useBackupCredentials(path: string, content?: Buffer): Record<string, string> {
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
  if ((text.match(/^\s*\[/gm) ?? []).length > 1) refuse(`${path} has several profiles. Keep only one`);
  const variables = Object.entries(parseEnv(text.replace(/^\s*\[.*/m, '')))
    .map(
      ([name, value = '']) =>
        [name.replace(/^(?=(region|endpoint_url)$)/, 'aws_').toUpperCase(), value] as const,
    )
    .filter(([name]) => /^AWS_\w+$|^(HTTPS?|NO)_PROXY$/.test(name));
  if (variables.length === 0)
    refuse(`${path} must have lines such as AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=...`);
  Object.assign(process.env, Object.fromEntries(variables));
  return Object.fromEntries(variables);
}
