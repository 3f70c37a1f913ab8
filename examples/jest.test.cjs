// And with Jest, whose tests are CommonJS: npx jest --testMatch '**/jest.test.cjs'
const { connect } = require('quoin/client');
const { startServer } = require('quoin');
const { simulate } = require('quoin/testing');

test('a minority does not write', async () => {
  const cluster = await simulate(3, { seed: 7 });
  const { leader, followers } = cluster;
  const client = cluster.client({ members: [leader] });
  cluster.partition([leader], followers);
  await expect(client.put('a', '1', { timeoutMs: 3000 })).rejects.toThrow();
  await cluster.close();
});

test('a real endpoint, for programs of any language', async () => {
  const server = await startServer({ memory: true });
  const client = connect(server.endpoints);
  await client.put('a', '1');
  expect((await client.get('a')).value).toBe('1');
  await client.close();
  await server.close();
});

test('fake timers do not stop the simulation', async () => {
  jest.useFakeTimers();
  const cluster = await simulate(1, { seed: 7 });
  const client = cluster.client();
  await client.put('a', '1', { ttl: 10 });
  await cluster.advance(11_000);
  expect(await client.get('a')).toBeUndefined();
  await cluster.close();
  jest.useRealTimers();
});
