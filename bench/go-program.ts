import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { REPOSITORY_ROOT, tempDir } from '../tests/support/harness/index.ts';

const built = new Map<string, string>();

/** Builds the program in that folder of bench/go-client once, and returns its path. */
export function goProgram(folder: string): string {
  if (!built.has(folder)) {
    const program = join(tempDir('go-client'), 'program');
    const cwd = join(REPOSITORY_ROOT, 'bench', 'go-client', folder);
    execFileSync('go', ['build', '-buildvcs=false', '-o', program], { cwd, stdio: 'inherit' });
    built.set(folder, program);
  }
  return built.get(folder)!;
}
