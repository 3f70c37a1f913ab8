/** An object store in memory that counts its requests as a bucket would. It copes with a million objects. */
import { ColdObjectError, type ObjectStore, type StoredObject } from '../../../src/member/backup/index.ts';

const PAGE_NAMES = 1000;

export class MemoryStore implements ObjectStore {
  readonly url = 'memory';
  readonly objects = new Map<string, Uint8Array>();
  /** The sorted names, in one list for each kind of object. Most are then appended. */
  readonly #groups = new Map<string, string[]>();
  readonly cold = new Set<string>();
  requests = 0;

  async put(name: string, bytes: Uint8Array): Promise<void> {
    this.requests++;
    const group = name.replace(/\d{8}\/.*|\d{16}.*/, '');
    if (!this.#groups.has(group)) this.#groups.set(group, []);
    const names = this.#groups.get(group)!;
    if (!this.objects.has(name)) names.splice(firstAfter(names, name), 0, name);
    this.objects.set(name, Uint8Array.from(bytes));
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    this.requests++;
    if (this.cold.has(name)) throw new ColdObjectError(name);
    return this.objects.get(name);
  }

  page(folder: string, after: string, count: number): string[] {
    const found = [...this.#groups.values()].flatMap((names) => {
      const start = firstAfter(names, after > folder ? after : folder);
      return names[start]?.startsWith(folder)
        ? names.slice(start, start + count).filter((name) => name.startsWith(folder))
        : [];
    });
    return found.sort().slice(0, count);
  }

  async *list(folder: string, after = ''): AsyncGenerator<string> {
    for (let page: string[] = []; ;) {
      this.requests++;
      page = this.page(folder, page.at(-1) ?? after, PAGE_NAMES);
      yield* page;
      if (page.length < PAGE_NAMES) return;
    }
  }

  async *sizes(folder: string, after = ''): AsyncGenerator<StoredObject> {
    for await (const name of this.list(folder, after)) yield { name, bytes: this.objects.get(name)!.length };
  }

  async delete(name: string): Promise<void> {
    this.requests++;
    if (!this.objects.delete(name)) return;
    for (const names of this.#groups.values()) {
      const at = firstAfter(names, name) - 1;
      if (names[at] === name) names.splice(at, 1);
    }
  }

  close(): void {}
}

function firstAfter(names: readonly string[], name: string): number {
  let low = 0;
  for (let high = names.length; low < high;) {
    const middle = (low + high) >> 1;
    if (names[middle]! > name) high = middle;
    else low = middle + 1;
  }
  return low;
}
