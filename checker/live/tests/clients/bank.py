"""Moves money between accounts with redis-py's default settings, until its input ends.

For each line of input, it waits until every kind of work has succeeded again. Then it prints all totals that it has seen.
"""

import os
import random
import sys
import threading
import time
import traceback
from collections.abc import Callable
from typing import Any

import redis  # type: ignore[import-not-found, unused-ignore]

PORT, *ACCOUNTS = sys.argv[1:]
SUCCESSES_PER_LINE = 2
# A dead node or a busy machine can cause these errors. redis-py leaves out the first word of some.
TRANSIENT = ("no response in", "no node could", "are waiting", "UNKNOWN", "an earlier WATCH failed")

bank = redis.Redis(host="127.0.0.1", port=int(PORT))
totals: set[int] = set()


def transfer() -> None:
    payer, payee = random.sample(ACCOUNTS, 2)
    amount = random.randint(1, 50)
    bank.pipeline().decrby(payer, amount).incrby(payee, amount).execute()


def transfer_with_watch() -> None:
    payer, payee = random.sample(ACCOUNTS, 2)

    def move_half(pipe: Any) -> None:
        has, other_has = int(pipe.get(payer)), int(pipe.get(payee))
        pipe.multi()
        pipe.set(payer, has - has // 2).set(payee, other_has + has // 2)

    bank.transaction(move_half, payer, payee)


def audit() -> None:
    totals.add(sum(int(balance) for balance in bank.mget(ACCOUNTS)))


def repeat(work: Callable[[], None], success: threading.Event) -> None:
    while True:
        started = time.monotonic()
        try:
            work()
            success.set()
        except Exception as error:  # noqa: BLE001 - any other error must end all threads
            if not any(words in str(error) for words in TRANSIENT):
                traceback.print_exc()
                os._exit(1)
        # Without pauses, one kind of work could starve another.
        time.sleep(random.uniform(0, 2) * min(time.monotonic() - started, 0.2))


def main() -> None:
    successes = {work: threading.Event() for work in (transfer, transfer_with_watch, audit)}
    for arguments in successes.items():
        threading.Thread(target=repeat, args=arguments, daemon=True).start()

    for _ in sys.stdin:
        for success in list(successes.values()) * SUCCESSES_PER_LINE:
            success.clear()
            if not success.wait(timeout=600):
                sys.exit("the nodes have stopped responding")
        print(sorted(totals), flush=True)


main()
