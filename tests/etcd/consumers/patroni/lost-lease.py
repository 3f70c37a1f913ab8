"""Takes the leader key with Patroni's own code for etcd, once for each line on standard input."""
import logging
import sys

from patroni.dcs import get_dcs

logging.basicConfig(level=logging.INFO)
# Patroni renews its lease at most once in loop_wait, so here it cannot learn of the loss from a renewal.
timing = {'ttl': 900, 'loop_wait': 600, 'retry_timeout': 30}
dcs = get_dcs({'scope': 'quoin', 'name': 'a', **timing, 'etcd3': {'hosts': sys.argv[1]}})
for _ in sys.stdin:
    print(f'acquired: {bool(dcs.attempt_to_acquire_leader())}', flush=True)
