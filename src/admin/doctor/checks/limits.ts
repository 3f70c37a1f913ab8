/** Resources that a member's process is about to run out of. */
import { type Facts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

const DESCRIPTORS_PART_MAX = 0.8;

export function checkLimits({ members }: Facts): Finding[] {
  return members.flatMap((member) => {
    const open = member.metrics?.sum('process_open_fds') ?? 0;
    const most = member.metrics?.sum('process_max_fds') ?? 0;
    if (most === 0 || open <= most * DESCRIPTORS_PART_MAX) return [];
    return [
      {
        severity: 'warning',
        code: 'descriptors-nearly-used',
        subjects: [nameOf(member)],
        problem: `${open} of ${most} file descriptors are open`,
        reason: 'When they run out, the member accepts no more clients.',
        remedy:
          'Raise the limit on open files (LimitNOFILE in systemd), or look for clients that leak connections.',
        commands: [],
      },
    ];
  });
}
