// Ends the process if Node.js is too old. It would otherwise fail later, at the first function that it lacks.
const [major, minor] = process.versions.node.split('.').map(Number);
// Bun and Deno report the release that they imitate.
const isNode = !('bun' in process.versions || 'deno' in process.versions);
if (isNode && (major < 26 || (major === 26 && minor < 10))) {
  console.error(`Quoin needs Node.js 26.10 or later, but this is ${process.versions.node}.`);
  process.exit(1);
}
