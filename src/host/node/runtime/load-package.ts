/** Loads installed packages at run time, in a way that also works after a program has bundled Quoin. */
import { Module } from 'node:module';

/**
 * Packages are looked for next to this file, and then next to the program: a CommonJS bundle has no `import.meta`, and
 * webpack replaces it with a path on the machine that built the bundle.
 */
function requires(): NodeJS.Require[] {
  // webpack would take over a plain call of `createRequire`.
  const create = Reflect.get(Module, 'createRequire');
  const places = [import.meta.url, process.argv[1]];
  return places.flatMap((place) => {
    try {
      return [create(place!)];
    } catch {
      return [];
    }
  });
}

/** The `require` that finds a module; undefined if it is not installed. */
export function requireFor(id: string): NodeJS.Require | undefined {
  return requires().find((require) => {
    try {
      return require.resolve(id) !== '';
    } catch {
      return false;
    }
  });
}

export function loadPackage<T>(name: string): T {
  const require = requireFor(name);
  if (require !== undefined) return require(name) as T;
  throw new Error(
    `the package ${name} is not installed. It has native code, so it must be installed next to a bundle, and cannot be included in it.`,
  );
}
