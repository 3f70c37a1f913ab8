export { findCommand } from './command-tree.js';
export { flagLines } from './flag-lines.js';
export { parseDuration } from './go-flags.js';
export { parseToolFlags, type ToolFlag, ToolFlagError, type ToolFlagValue } from './pflag.js';
