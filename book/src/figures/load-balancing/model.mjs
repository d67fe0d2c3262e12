// @ts-check
// A balancer in front of servers that each have a FIFO queue. Times are in milliseconds.
import { Random, percentiles, sum } from "../base/random.mjs";

export const SERVERS = 10;
/** The part of the run in which requests and queue lengths are recorded. It starts late, because the queues start empty. */
export const WINDOW = { start: 5000, length: 2000, step: 10 };
const SERVICE_TIME = 10;

/** @typedef {{arrival: number, start: number, finish: number}} Visit a request at its server, timed from the start of the window */

/** The requests that are at a server, beginning with the one that it is working on. @param {Visit[]} visits @param {number} time */
export const presentAt = (visits, time) => visits.filter(({ arrival, finish }) => arrival <= time && time < finish);

/** @type {Record<string, (counts: Int32Array, random: Random, request: number) => number>} */
export const PICK = {
  random: (counts, random) => random.below(counts.length),
  "round-robin": (counts, _random, request) => request % counts.length,
  "two-choices"(counts, random) {
    const first = random.below(counts.length);
    const second = (first + 1 + random.below(counts.length - 1)) % counts.length;
    return counts[second] < counts[first] ? second : first;
  },
  least(counts, random) {
    let best = 0;
    for (let server = 1, ties = 1; server < counts.length; server++) {
      if (counts[server] < counts[best]) ties = 0;
      if (counts[server] <= counts[best] && random.below(++ties) === 0) best = server;
    }
    return best;
  },
};

/** @param {{policy: string, utilization: number, refresh: number, slow: boolean, servers?: number}} system */
export function simulate({ policy, utilization, refresh, slow, servers: size = SERVERS }, requests = 50_000) {
  // Separate streams, so that every policy faces the same traffic.
  const [traffic, choices] = [new Random(1), new Random(2)];
  const servers = Array.from({ length: size }, (_, index) => ({
    serviceTime: SERVICE_TIME * (slow && index === 0 ? 2 : 1),
    finishTimes: [0],
    finished: 0,
    lengths: /** @type {number[]} */ ([]),
    visits: /** @type {Visit[]} */ ([]),
  }));
  /** @param {typeof servers[0]} server @param {number} time never less than in an earlier call */
  function outstanding(server, time) {
    while (server.finished < server.finishTimes.length && server.finishTimes[server.finished] <= time) server.finished++;
    return server.finishTimes.length - server.finished;
  }
  const rate = utilization * sum(servers.map(({ serviceTime }) => 1 / serviceTime));
  const usesCounts = policy === "least" || policy === "two-choices";
  const [counts, latencies] = [new Int32Array(size), new Float64Array(requests)];
  let [now, nextRefresh, nextSample, total] = [0, 0, WINDOW.start, 0];
  let avoidable = 0;

  for (let request = 0; request < requests; request++) {
    now += traffic.exponential(1 / rate);
    for (; nextSample < Math.min(now, WINDOW.start + WINDOW.length); nextSample += WINDOW.step) {
      for (const server of servers) server.lengths.push(outstanding(server, nextSample));
    }
    if (usesCounts && now >= nextRefresh) {
      for (let index = 0; index < size; index++) counts[index] = outstanding(servers[index], now);
      nextRefresh = now + refresh;
    }

    const { finishTimes, serviceTime, visits } = servers[PICK[policy](counts, choices, request)];
    const start = Math.max(now, finishTimes[finishTimes.length - 1]);
    const finish = start + traffic.exponential(serviceTime);
    if (start > now && servers.some((server) => outstanding(server, now) === 0)) avoidable++;
    if (finish > WINDOW.start && now < WINDOW.start + WINDOW.length) {
      visits.push({ arrival: now - WINDOW.start, start: start - WINDOW.start, finish: finish - WINDOW.start });
    }
    finishTimes.push(finish);
    total += latencies[request] = finish - now;
  }
  return {
    average: total / requests,
    p99: percentiles(latencies, [99])[0],
    queues: servers.map(({ lengths }) => lengths),
    visits: servers.map(({ visits }) => visits),
    /** The share of requests that had to wait although another server was idle when they arrived. */
    avoidableWaits: avoidable / requests,
    // If an equal share is too much for a server, the latencies only reflect the length of the run.
    overloaded: !usesCounts && (rate / size) * servers[0].serviceTime >= 1,
  };
}
