/** The tutorial's bucket, on the network of tutorial-machines.sh. It prints its endpoint when it listens. */
import { createServer } from 'node:http';
import { FakeBucket } from '../../features/backup/fake-bucket.ts';

const bucket = await FakeBucket.open();
createServer((request, response) => bucket.serve(request, response)).listen(9000, '10.0.0.10', () =>
  console.log('http://10.0.0.10:9000'),
);
