import { etcdFormats } from '../../../tests/support/server/follower-fixture.js';
import { testSnapshotInstall } from './snapshot-install.conformance.js';

testSnapshotInstall(etcdFormats());
