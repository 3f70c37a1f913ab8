/** Namespaces of Linux: a machine within the machine, as a container is. */
import { spawnSync } from 'node:child_process';
import { skipUnless } from '../../support/harness/index.ts';

/** Why a test that runs `unshare` with these options must be skipped; `false` if it can run. */
export function skipWithoutNamespaces(...options: readonly string[]): string | false {
  const probe =
    process.platform === 'linux'
      ? spawnSync('unshare', [...options, 'true'], { stdio: 'ignore' })
      : undefined;
  return skipUnless(
    probe?.status === 0,
    `unshare ${options.join(' ')} is not allowed here: it takes Linux and root`,
  );
}
