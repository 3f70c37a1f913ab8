"""Holds a watch, leases and a lock through each of ENDPOINTS, with gRPC's defaults, which send no pings."""
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import grpc

LEASE_SECONDS = 300
BURST_PUTS = 10
endpoints = os.environ['ENDPOINTS'].split(',')
prepared = threading.Barrier(len(endpoints) + 1)
outage, recovery = threading.Event(), threading.Event()
# The routes share one cluster, which all their bursts at once would overload on a slow machine.
bursting = threading.Lock()


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def message(*values):
    """Encodes the fields 1, 2 and so on."""
    return b''.join(
        varint(at << 3) + varint(value) if isinstance(value, int) else varint(at << 3 | 2) + varint(len(value)) + value
        for at, value in enumerate(values, 1))


def connect(endpoint):
    channel = grpc.insecure_channel(endpoint, [('grpc.use_local_subchannel_pool', 1), ('grpc.enable_http_proxy', 0)])
    grpc.channel_ready_future(channel).result()
    return channel


def every(seconds, request):
    while True:
        yield request
        time.sleep(seconds)


def put(channel):
    while True:
        try:
            return channel.unary_unary('/etcdserverpb.KV/Put')(message(b'large', bytes(1_000_000)))
        except grpc.RpcError as error:
            # A proxy that cannot connect to the member says this.
            if error.code() != grpc.StatusCode.UNAVAILABLE:
                raise
            time.sleep(5)


def play(endpoint, holder, waiter):
    # The watch and the waiter have connections of their own, on which nothing else is sent.
    busy, watching, waiting = (connect(endpoint) for _ in range(3))
    name = f'python/{endpoint}'.encode()
    for lease in holder, waiter:
        busy.unary_unary('/etcdserverpb.Lease/LeaseGrant')(message(LEASE_SECONDS, lease))
    renewals = busy.stream_stream('/etcdserverpb.Lease/LeaseKeepAlive')(every(5, message(holder)))
    busy.unary_unary('/v3lockpb.Lock/Lock')(message(name, holder))
    turn = waiting.unary_unary('/v3lockpb.Lock/Lock').future(message(name, waiter))
    watch = watching.stream_stream('/etcdserverpb.Watch/Watch')(every(3600, message(message(b'watched'))))
    next(watch)
    prepared.wait()

    outage.wait()
    put(busy)

    recovery.wait()
    assert b'the-change' in next(watch)
    # Half of these were due after the outage had begun.
    for _ in range(10):
        assert next(renewals).endswith(varint(LEASE_SECONDS)), 'the lease has expired'
    assert not turn.done(), 'the waiter has ended while the lock was held'
    busy.unary_unary('/v3lockpb.Lock/Unlock')(message(b'%s/%x' % (name, holder)))
    assert b'%s/%x' % (name, waiter) in turn.result()

    with bursting, ThreadPoolExecutor(BURST_PUTS) as pool:
        list(pool.map(put, [busy] * BURST_PUTS))
    print(f'passed {endpoint}')


threads = [threading.Thread(target=play, args=(each, 2 * i + 1, 2 * i + 2), name=each) for i, each in enumerate(endpoints)]
for thread in threads:
    thread.start()
prepared.wait()
for phase, event in ('outage', outage), ('recovery', recovery):
    print(f'request: {phase}')
    sys.stdin.readline()
    event.set()
for thread in threads:
    thread.join()
