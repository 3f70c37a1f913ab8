/** True for the links of versions 1 to 4, which only the frozen build of release 0.5 reads. `hash` begins with `#`. */
export function isOldLink(hash: string): boolean {
  // The version is the seventh field of a seed's link. Versions 1 and 2 lack it.
  if (hash.startsWith('#sim=')) return /^[1-4]$/.test(hash.split(',')[6] ?? '1');
  return /^#lab=[1-4]\./.test(hash);
}
