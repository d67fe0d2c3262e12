//! Why the database lacks some of the commands that people try first.

/// Commands, and why there are none of them.
const REASONS: &[(&str, &str)] = &[
    (
        "KEYS SCAN DBSIZE RANDOMKEY",
        "no request lists or counts keys; INFO shows how much a node stores",
    ),
    (
        "FLUSHALL FLUSHDB",
        "no request deletes all keys; start a new cluster instead",
    ),
    (
        "EXPIRE PEXPIRE EXPIREAT PEXPIREAT EXPIRETIME TTL PTTL PERSIST SETEX PSETEX GETEX",
        "keys cannot expire, because the nodes' clocks need not agree",
    ),
    (
        "GETSET GETDEL APPEND SETRANGE RENAME RENAMENX COPY MSETNX INCRBYFLOAT",
        "no request does this atomically; from milestone 7 on, use WATCH, GET and MULTI",
    ),
    (
        "TYPE HSET HGET HGETALL HDEL HMSET HMGET HINCRBY LPUSH RPUSH LPOP RPOP LRANGE LLEN \
         SADD SREM SMEMBERS SISMEMBER ZADD ZREM ZRANGE ZSCORE XADD XREAD",
        "every value is a string; use GET, SET and EXISTS",
    ),
    (
        "SUBSCRIBE PSUBSCRIBE PUBLISH MONITOR BLPOP BRPOP",
        "a node can only respond to a request, so it cannot notify a client",
    ),
    (
        "EVAL EVALSHA SCRIPT FUNCTION FCALL",
        "the nodes run no scripts; from milestone 7 on, use WATCH and MULTI",
    ),
    (
        "SAVE BGSAVE SYNC PSYNC DUMP",
        "for a backup, stop all nodes, and copy their data folders",
    ),
    (
        "BGREWRITEAOF WAIT WAITAOF",
        "the contract already requires every acknowledged write to survive crashes",
    ),
    (
        "SHUTDOWN DEBUG FAILOVER REPLICAOF SLAVEOF",
        "a client cannot stop or reconfigure a node",
    ),
];

/// Returns the error for such a command. Libraries recognize its first words.
pub fn error(name: &str) -> Option<String> {
    let mut reasons = REASONS.iter();
    let (_, reason) = reasons.find(|(names, _)| names.split(' ').any(|known| known == name))?;
    Some(format!("ERR unknown command '{name}'; {reason}"))
}
