/**
 * TCP keepalive for the connections of clients, as etcd's listeners set it. It finds a client that has vanished, but must outlast a
 * short outage: the reset would be lost too, and a client that only listens would never learn that its watch has ended.
 */
export const CLIENT_KEEPALIVE = { enable: true, initialDelay: 30_000, interval: 15_000, count: 9 };
