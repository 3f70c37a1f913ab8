export { findCommand } from './command-tree.js';
export { flagLines } from './flag-lines.js';
export { parseToolFlags, type ToolFlag, ToolFlagError, type ToolFlagValue } from './pflag.js';
