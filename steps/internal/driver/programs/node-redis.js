// The driver of node-redis, from version 4 on. See docs/drivers.md.
'use strict';
const { createCluster } = require('redis');
const { version } = require('redis/package.json');

const major = parseInt(version, 10);
const tell = (line) => console.log(JSON.stringify(line));
let cluster;

async function open({ seeds, timeoutMillis, replicas, user, password, options = {} }) {
  cluster = createCluster({
    rootNodes: seeds.map((socket) => ({ socket })),
    useReplicas: replicas,
    ...(timeoutMillis && { commandOptions: { timeout: timeoutMillis } }),
    ...options,
    defaults: { username: user, password, ...options.defaults },
  });
  cluster.on('error', (error) => console.error(String(error))); // without a listener, an error ends the program
  cluster.on('sharded-channel-moved-error', (error, channel) => tell({ channel, ended: String(error) }));
  await cluster.connect();
}

function send(to, [name, ...words]) {
  if (name === 'EVAL') return to.eval(words[0], { keys: words.slice(2) });
  return name === 'MGET' ? to.mGet(words) : to[name.toLowerCase()](...words);
}

async function run(request) {
  const { commands, channel, watch } = request;
  switch (request.do) {
    case 'open':
      return open(request);
    case 'subscribe':
      await cluster.sSubscribe(channel, (message, from) => tell({ channel: from, message }));
      return [];
    case 'call':
      return [await send(cluster, commands[0])];
  }
  let client = cluster;
  if (watch) {
    client = await cluster.getNodeClientForKey(watch);
    await client.watch(watch);
  }
  const queue = commands.reduce(send, client.multi());
  return request.do === 'pipeline' ? queue.execAsPipeline() : queue.exec();
}

const probe = createCluster({ rootNodes: [] });
tell({
  library: 'node-redis',
  version,
  can: [
    'pipeline', 'transaction', 'script', 'replicas', 'login',
    ...(probe.sSubscribe ? ['subscribe'] : []),
    ...(probe.getNodeClientForKey ? ['watch'] : []),
    ...(major >= 6 ? ['timeout'] : []),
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
