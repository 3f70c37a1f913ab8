// Lets Node.js run the TypeScript sources, whose imports name the compiled files: node --require ./scripts/test-source.mjs FILE.ts
import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';

const ROOT = new URL('..', import.meta.url).href;
const sources = new Map();

function sourceOf(url) {
  if (!url.startsWith(ROOT) || url.includes('node_modules/', ROOT.length)) return undefined;
  const source = url.replace(/\.js$/, '.ts');
  if (!sources.has(url)) sources.set(url, existsSync(new URL(source)) ? source : undefined);
  return sources.get(url);
}

registerHooks({
  resolve(specifier, context, next) {
    const isFile = /^(?:\.|\/|file:).*\.js$/.test(specifier);
    const url = isFile ? sourceOf(URL.parse(specifier, context.parentURL)?.href ?? '') : undefined;
    return url ? { url, format: 'module-typescript', shortCircuit: true } : next(specifier, context);
  },
});
