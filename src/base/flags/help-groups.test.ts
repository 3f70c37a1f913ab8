import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HelpGroup, helpSections } from './help-groups.ts';

test('every item is listed once, in the order of the groups and of their names', () => {
  const groups: HelpGroup[] = [
    ['Common', 'name', 'peer-urls'],
    ['Empty', 'backup-*'],
    ['Peers', 'peer-*'],
  ];
  const items = ['peer-cert', 'rename', 'peer-urls', 'name'];
  assert.equal(
    helpSections(groups, items, String, (taken) => taken.join(' ')),
    'Common:\nname peer-urls\n\nPeers:\npeer-cert\n\nOther:\nrename',
  );
});
