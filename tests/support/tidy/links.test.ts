/** Every relative link in the repository's Markdown files leads to a file, and to a heading if it names one. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY_ROOT as root } from '../harness/repository.ts';
import { PAGES } from './pages.ts';

function proseOf(page: string): string {
  return readFileSync(join(root, page), 'utf8').replace(/^ *```.*?^ *```/gms, '');
}

/** The anchors that GitHub gives to the headings. */
function anchorsOf(page: string): string[] {
  const names = Array.from(proseOf(page).matchAll(/^#+ (.*)$/gm), ([, heading]) =>
    heading!
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return names.map((name, at) => {
    const earlier = names.slice(0, at).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name}-${earlier}`;
  });
}

test('every link in the documents resolves', () => {
  assert.ok(PAGES.includes('README.md') && PAGES.includes(join('docs', 'OPERATING.md')));
  const broken = PAGES.flatMap((page) => {
    const text = proseOf(page).replace(/`[^`\n]*`/g, '');
    const links = Array.from(text.matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g), ([, link]) => link!);
    const isBroken = (link: string): boolean => {
      const [path, anchor] = link.split('#');
      const target = path === '' ? page : join(dirname(page), path!);
      return !existsSync(join(root, target)) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
    };
    return links.filter(isBroken).map((link) => `${page}: ${link}`);
  });
  assert.deepEqual(broken, []);
});

test('the pages that the source and the deployed files name exist', () => {
  const named = ['src', 'web', 'deploy', 'proto', 'scripts', 'bench'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => /\.(ts|mjs|ya?ml|proto|txt|tpl)$/.test(path) && !path.includes('node_modules'))
      .flatMap((path) => readFileSync(join(root, folder, path), 'utf8').match(/docs\/[\w/-]+\.md/g) ?? []),
  );
  // Installed files of earlier releases name these.
  const released = ['OPERATING', 'tutorials/three-hosts', 'guides/upgrade', 'guides/audit', 'guides/sizing'];
  assert.deepEqual(
    [...named, ...released.map((page) => `docs/${page}.md`)].filter((path) => !existsSync(join(root, path))),
    [],
  );
  assert.ok(anchorsOf('docs/OPERATING.md').includes('replace-a-member'));
});

test("the manual's index links every page of its parts", () => {
  const index = proseOf('docs/README.md');
  const pages = ['tutorials', 'guides', 'concepts', 'reference', 'design', 'contributing'].flatMap((part) =>
    readdirSync(join(root, 'docs', part)).map((name) => `${part}/${name}`),
  );
  assert.deepEqual(
    pages.filter((page) => !index.includes(`](${page})`)),
    [],
  );
});
