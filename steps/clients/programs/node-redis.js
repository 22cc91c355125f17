// Implements the verbs of package clients (clients.go) with the cluster client of node-redis.
const fs = require('fs');
const readline = require('readline');
const { createCluster } = require('redis');
const { version } = require('redis/package.json');

function pairs(words) {
  return words.flatMap((word, i) => (i % 2 ? [] : [[word, words[i + 1]]]));
}

const verbs = {
  set: async (client, key, value) => void (await client.set(key, value)),
  get: async (client, key) => [await client.get(key)],
  mset: async (client, ...words) => void (await client.mSet(pairs(words))),
  mget: async (client, ...keys) => client.mGet(keys),
  pipeline: async (client, ...words) => {
    const batch = client.multi();
    for (const [key, value] of pairs(words)) batch.set(key, value);
    for (const [key] of pairs(words)) batch.get(key);
    return (await batch.exec()).slice(words.length / 2);
  },
  publish: async (client, channel, message) => void (await client.publish(channel, message)),
  receive: async (client, channel) => {
    const subscriber = client.getMasters()[0].client.duplicate(); // this version can only subscribe at single nodes
    await subscriber.connect();
    const message = await new Promise((resolve) => subscriber.subscribe(channel, resolve));
    await subscriber.disconnect();
    return [message];
  },
};

// Requests to a node that is down must fail at once. By default, the library lets them wait until the node is back.
const defaults = { socket: { reconnectStrategy: () => new Error('the node is down') }, password: process.env.REDISCLI_AUTH };

// The environment has the certificates for a cluster with TLS.
if (process.env.CLUSTERSPEC_CACERT) {
  const read = (name) => fs.readFileSync(process.env[name]);
  Object.assign(defaults.socket, { tls: true, ca: read('CLUSTERSPEC_CACERT'), cert: read('CLUSTERSPEC_CERT'), key: read('CLUSTERSPEC_KEY') });
}

// connect makes a client. If any node of the cluster is down, 4.5.1 reports that all seeds are unavailable. But it has loaded the slots by then and
// works for the other nodes, so this error is ignored. If the seed itself is down, the first request fails.
async function connect(host, port, reads) {
  const client = createCluster({ rootNodes: [{ ...defaults, socket: { ...defaults.socket, host, port: Number(port) } }], useReplicas: reads === 'replicas', defaults });
  client.on('error', () => {}); // without a listener the library ends the program
  await client.connect().catch((error) => {
    if (error.constructor.name !== 'RootNodesUnavailableError') throw error;
  });
  return client;
}

// A client does not recover from the loss of a node. So after an error, it is replaced by a new one, as an application would do.
async function serve(...seed) {
  let client = await connect(...seed);
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [verb, ...words] = JSON.parse(line);
    let answer;
    try {
      client ??= await connect(...seed);
      answer = ['ok', ...((await verbs[verb](client, ...words)) ?? [])];
    } catch (error) {
      answer = ['error', `${error.constructor.name}: ${error.message}`];
      client?.disconnect().catch(() => {}); // some of its connections may be closed already
      client = undefined;
    }
    console.log(JSON.stringify(answer));
  }
  process.exit();
}

console.log(JSON.stringify(['node-redis', version]));
serve(...process.argv.slice(1));
