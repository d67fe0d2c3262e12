"""Calls redis-py, with its default settings, once for each line of input, and prints each result as JSON."""

import json
import sys
from typing import Any

import redis  # type: ignore[import-not-found, unused-ignore]


def call(client: Any, action: str, words: list[str]) -> Any:
    if action in ("transaction", "pipeline"):
        batch = client.pipeline(transaction=action == "transaction")
        for key in words:
            batch.set(key, "1")
        return len(batch.execute())
    if action == "create":
        return bool(client.set(*words, nx=True))
    return getattr(client, {"del": "delete"}.get(action, action))(*words)


def main() -> None:
    kind, port = sys.argv[2:4]
    client = (redis.RedisCluster if kind == "cluster" else redis.Redis)(host="127.0.0.1", port=int(port))
    for line in sys.stdin:
        action, *words = line.split()
        try:
            print(json.dumps(call(client, action, words), default=bytes.decode), flush=True)
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            print("error:", type(error).__name__, error, flush=True)
    client.close()


main()
