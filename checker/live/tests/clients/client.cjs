// Calls ioredis or node-redis, with its default settings, once for each line of input, and prints each result as JSON.
const process = require("node:process");
const { createInterface } = require("node:readline");

const [library, kind, ...ports] = process.argv.slice(2);
const urls = ports.map((port) => `redis://127.0.0.1:${port}`);
const [url] = urls;
// Without a listener, a lost connection ends the program.
const ignore = () => {};

const libraries = {
  async ioredis() {
    const Redis = require("ioredis");
    const client = (kind === "cluster" ? new Redis.Cluster(urls) : new Redis(url)).on("error", ignore);
    const all = async (batch, keys) => {
      const results = await keys.reduce((batch, key) => batch.set(key, "1"), batch).exec();
      for (const [error] of results) if (error) throw error;
      return results.length;
    };
    return {
      client,
      getset: (key, value) => client.getset(key, value),
      create: async (key, value) => (await client.set(key, value, "NX")) === "OK",
      transaction: (...keys) => all(client.multi(), keys),
      pipeline: (...keys) => all(client.pipeline(), keys),
    };
  },
  async "node-redis"() {
    const { createClient, createCluster } = require("redis");
    const rootNodes = urls.map((url) => ({ url }));
    const client = kind === "cluster" ? createCluster({ rootNodes }) : createClient({ url });
    await client.on("error", ignore).connect();
    const batch = (keys) => keys.reduce((batch, key) => batch.set(key, "1"), client.multi());
    return {
      client,
      getset: (key, value) => client.getSet(key, value),
      create: async (key, value) => (await client.set(key, value, { condition: "NX" })) === "OK",
      transaction: async (...keys) => (await batch(keys).exec()).length,
      pipeline: async (...keys) => (await batch(keys).execAsPipeline()).length,
    };
  },
};

async function main() {
  const { client, ...actions } = await libraries[library]();
  for await (const line of createInterface({ input: process.stdin })) {
    const [action, ...words] = line.split(" ");
    try {
      console.log(JSON.stringify(await (actions[action] ?? client[action].bind(client))(...words)));
    } catch (error) {
      console.log(`error: ${error}`);
    }
  }
  await client.quit();
}

main();
