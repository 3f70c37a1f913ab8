/**
 * A server that answers every range and put at once with the same bytes: what is measured against it is the load
 * generator (and the transport), not a store.
 *
 * usage: node bench/responder.ts PORT
 */
import { PUT_PATH, RANGE_PATH } from '../src/clients/bench/index.ts';
import { answering, PUT_RESPONSE, RANGE_RESPONSE, serveBare } from './bare-server.ts';

const services = new Map([
  [RANGE_PATH, answering(RANGE_RESPONSE)],
  [PUT_PATH, answering(PUT_RESPONSE)],
]);
console.log(`127.0.0.1:${await serveBare(Number(process.argv[2] ?? 0), services)}`);
