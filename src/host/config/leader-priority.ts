/** `--leader-priority` is a number, or a list by name so that all members can share one configuration. */
import { DEFAULT_LEADER_PRIORITY, LEADER_PRIORITY_MAX } from '../../member/server/index.ts';
import { ConfigError } from './config-error.ts';

/** Returns the priority of the member called `name`. Throws {@link ConfigError}. */
export function parseLeaderPriority(text: string, name: string): number {
  const refuse = (problem: string): never => {
    throw new ConfigError(`invalid value ${JSON.stringify(text)} for --leader-priority: ${problem}`, 1);
  };
  const numberOf = (digits: string): number =>
    /^\d+$/.test(digits) && Number(digits) <= LEADER_PRIORITY_MAX
      ? Number(digits)
      : refuse(`must be a whole number from 0 to ${LEADER_PRIORITY_MAX}, or a list of NAME=NUMBER`);
  if (text === '') return DEFAULT_LEADER_PRIORITY;
  if (!text.includes('=')) return numberOf(text);
  const priorities = new Map<string, number>();
  for (const item of text.split(',')) {
    const [, member = '', digits = ''] = /^(.+)=(.*)$/.exec(item.trim()) ?? [];
    const priority = numberOf(digits);
    if (priorities.has(member)) refuse(`${member} is listed twice`);
    priorities.set(member, priority);
  }
  return priorities.get(name) ?? DEFAULT_LEADER_PRIORITY;
}
