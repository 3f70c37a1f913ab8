/** Throws if the caller gave a name that `map` does not have. */
export function assertWithin(map: object, name: string, place: string): void {
  if (Object.hasOwn(map, name)) return;
  const names = Object.keys(map).join('" "');
  throw new Error(`Unexpected "${name}" in ${place}. Possible values are: "${names}"`);
}
