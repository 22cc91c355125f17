// The driver of node-redis, from version 4 on. See docs/drivers.md.
'use strict';
const { createCluster } = require('redis');
const { version } = require('redis/package.json');

const major = parseInt(version, 10);
const tell = (line) => console.log(JSON.stringify(line));
const read = (file) => file && require('fs').readFileSync(file);
let cluster;

async function open({ seeds, timeoutMillis, replicas, user, password, ca, cert, key, options = {} }) {
  const socket = { ...(ca && { tls: true, ca: read(ca), cert: read(cert), key: read(key) }), ...options.defaults?.socket };
  if (major < 5 && socket.reconnectStrategy === false) socket.reconnectStrategy = () => new Error('the node is down');
  let cause;
  cluster = createCluster({
    rootNodes: seeds.map((seed) => ({ username: user, password, socket: { ...socket, ...seed } })),
    useReplicas: replicas,
    ...(timeoutMillis && { commandOptions: { timeout: timeoutMillis } }),
    ...options,
    defaults: { username: user, password, ...options.defaults, socket },
  });
  cluster.on('error', (error) => { // without a listener, an error ends the program
    console.error(String(error));
    cause = error;
  });
  cluster.on('sharded-channel-moved-error', (error, channel) => tell({ channel, ended: String(error) }));
  await cluster.connect().catch((error) => {
    throw cause ? `${error}, after the event ${cause}` : error;
  });
}

function send(to, [name, ...words]) {
  if (name === 'EVAL') return to.eval(words[0], { keys: words.slice(2) });
  if (name === 'MSET') return to.mSet(words);
  return name === 'MGET' ? to.mGet(words) : to[name.toLowerCase()](...words);
}

async function listen(channel) {
  let subscriber = cluster;
  if (!cluster.subscribe) { // before 4.6, only single nodes take subscriptions
    subscriber = cluster.getMasters()[0].client.duplicate();
    await subscriber.connect();
  }
  await subscriber.subscribe(channel, (message, from) => tell({ channel: from, message }));
}

async function run(request) {
  const { commands, channel, watch } = request;
  switch (request.do) {
    case 'open':
      return open(request);
    case 'subscribe':
      await cluster.sSubscribe(channel, (message, from) => tell({ channel: from, message }));
      return [];
    case 'listen':
      return listen(channel);
    case 'unsubscribe':
      await cluster.sUnsubscribe(channel);
      return [];
    case 'close':
      await (major >= 5 ? cluster.close() : cluster.quit());
      return [];
    case 'call':
      return [await send(cluster, commands[0])];
    case 'pipeline': // commands of the same tick are sent together
      return Promise.all(commands.map((words) => send(cluster, words).catch((error) => ({ error: String(error) }))));
  }
  let client = cluster;
  if (watch) {
    client = await cluster.getNodeClientForKey(watch);
    await client.watch(watch);
  }
  return commands.reduce(send, client.multi()).exec();
}

const probe = createCluster({ rootNodes: [] });
tell({
  library: 'node-redis',
  version,
  can: [
    'pipeline', 'transaction', 'script', 'replicas', 'login', 'tls', 'threads', 'close',
    ...(probe.sSubscribe ? ['subscribe', 'unsubscribe'] : []),
    ...(probe.getNodeClientForKey ? ['watch'] : []),
    ...(major >= 6 ? ['timeout'] : []),
  ],
  accepts: [
    'defaults', 'maxCommandRedirections', 'minimizeConnections', 'nodeAddressMap', 'useReplicas',
    ...(major >= 5 ? ['RESP', 'commandOptions'] : []),
    ...(major >= 6 ? ['topologyRefreshOnReconnectionAttemptStrategy'] : []),
  ],
  options: {
    recovery: major >= 6 ? 'topologyRefreshOnReconnectionAttemptStrategy' : 'defaults.socket.reconnectStrategy',
  },
});
require('readline').createInterface({ input: process.stdin })
  .on('line', (text) => {
    const request = JSON.parse(text);
    run(request).then(
      (values) => tell({ id: request.id, values }),
      (error) => tell({ id: request.id, error: String(error) }),
    );
  })
  .on('close', () => process.exit());
