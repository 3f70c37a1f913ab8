"""Drives OpenStack's tooz by the commands that scenario.ts describes."""
import os
import sys
import threading
import time

from tooz import coordination

GROUP = b'sessions'
POLL_SECONDS = 0.5


def say(text):
    # print() writes the text and the newline separately, so that the lines of two threads could mix.
    os.write(1, f'{text}\n'.encode())


def until_ok(call):
    while True:
        try:
            return call()
        except coordination.ToozError as error:
            say(f'retrying after: {error}')
            time.sleep(POLL_SECONDS)


def run_watchers():
    while True:
        until_ok(coordinator.run_watchers)
        time.sleep(POLL_SECONDS)


def on_leave(event):
    # tooz replaces a lost lease silently. A member learns of the loss by having left its group.
    if event.member_id == name.encode():
        say('lost')


def watch(key):
    # tooz only polls, so the watch is that of etcd3gw, the library below it.
    events, _ = coordinator.client.watch(key, start_revision=1)
    for event in events:
        say(f"event {event['kv']['version']}")


name, ttl, url = sys.argv[1:4]
coordinator = coordination.get_coordinator(f'etcd3+{url}?timeout={ttl}', name.encode())
coordinator.start(start_heart=True)
coordinator.join_group_create(GROUP)
coordinator.watch_leave_group(GROUP, on_leave)
threading.Thread(target=run_watchers, daemon=True).start()
lock = coordinator.get_lock(b'/lock')
say('ready')

for line in sys.stdin:
    match line.split():
        case ['lock']:
            until_ok(lock.acquire)
            say('locked')
        case ['unlock']:
            say('unlocked' if until_ok(lock.release) else 'not held')
        case ['watch', key]:
            threading.Thread(target=watch, args=[key], daemon=True).start()
        case _:
            sys.exit(f'unknown command: {line}')
