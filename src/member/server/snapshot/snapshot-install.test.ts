import { etcdFormats } from '../../../../tests/support/fixtures/server/follower-fixture.ts';
import { testSnapshotInstall } from './snapshot-install.conformance.ts';

testSnapshotInstall(etcdFormats());
