/** etcd's Go client, with its packages concurrency, naming and mirror. */
import type { Consumer } from '../consumer.ts';
import { buildGoTest, passGoTest } from '../go-test.ts';

const TITLES = {
  TestLocks: 'locks exclude and sessions survive killed leaders, and a lost lease is reported',
  TestMirror: 'a watch and a mirror have no gap through killed leaders, a compaction and a lost lease',
  TestNaming: 'gRPC finds the registered servers after killed leaders, a compaction and a lost lease',
};

export const GO_CLIENT: Consumer = {
  name: 'go-client',
  control: '3.7',
  async install(isLatest) {
    const test = await buildGoTest('go-client/test', ['go.etcd.io/etcd/client/v3'], isLatest);
    return {
      version: test.version,
      scenarios: Object.entries(TITLES).map(([name, title]) => ({
        title,
        play: (stage) => passGoTest(stage, test, name),
      })),
    };
  },
};
