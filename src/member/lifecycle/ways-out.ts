/** The commands that a waiting member names. `flags` are those that name its directories. */

export function setAsideText(flags: string): string {
  return `stop this member, run "quoinutl copies set-aside ${flags}", and start it again`;
}

/** For a member whose data may hold writes that its peers lack. Without the autopilot it needs a new ID from a person. */
export function choiceText(flags: string, hasAutopilot: boolean): string {
  const adding = hasAutopilot ? '' : ' after "quoinctl member remove" and "quoinctl member add"';
  return (
    "If this member's data is the right one, start the members that share it, or start it once with --force-new-cluster. " +
    `To join the others and keep this data as a copy, ${setAsideText(flags)}${adding}`
  );
}

export function salvageText(flags: string): string {
  return `save the intact records with "quoinutl salvage salvaged.db ${flags}" and restore that snapshot`;
}
