import { etcdFormats } from '../../../../tests/support/fixtures/server/follower-fixture.js';
import { testSnapshotInstall } from './snapshot-install.conformance.js';

testSnapshotInstall(etcdFormats());
