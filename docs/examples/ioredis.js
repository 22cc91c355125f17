// A driver of ioredis: clusterspec run --client 'exec:node ioredis.js'. See docs/drivers.md.
'use strict';
const { once } = require('events');
const { Cluster } = require('ioredis');
const { version } = require('ioredis/package.json');

const tell = (line) => console.log(JSON.stringify(line));
const send = (to, [name, ...words]) => to[name.toLowerCase()](...words);
const describe = (error) => [error, error.lastNodeError, error.previousErrors].flat().filter(Boolean).join(', after ');
let cluster;

async function run(request) {
  const { seeds, timeoutMillis, replicas, user, password, ca, options = {}, commands, channel, watch } = request;
  switch (request.do) {
    case 'open':
      cluster = new Cluster(seeds, {
        scaleReads: replicas ? 'slave' : 'master',
        shardedSubscribers: true,
        ...options,
        ...(options.clusterNodeRetryStrategy && { clusterNodeRetryStrategy: () => options.clusterNodeRetryStrategy }),
        redisOptions: {
          username: user,
          password,
          commandTimeout: timeoutMillis,
          socketTimeout: timeoutMillis,
          tls: ca && { ca: require('fs').readFileSync(ca) },
          ...options.redisOptions,
        },
      });
      cluster.on('error', (error) => console.error(String(error)));
      cluster.on('smessage', (from, message) => tell({ channel: from, message }));
      await once(cluster, 'ready'); // or its first error
      return [];
    case 'subscribe':
      await cluster.ssubscribe(channel);
      return [];
    case 'unsubscribe':
      await cluster.sunsubscribe(channel);
      return [];
    case 'close':
      await cluster.quit();
      return [];
    case 'call':
      return [await send(cluster, commands[0])];
  }
  if (watch) await cluster.watch(watch);
  const results = await commands.reduce(send, request.do === 'pipeline' ? cluster.pipeline() : cluster.multi()).exec();
  if (!results) throw new Error('a watched key has changed');
  return results.map(([error, value]) => (error ? { error: String(error) } : value));
}

tell({
  library: 'ioredis',
  version,
  can: [
    'pipeline', 'transaction', 'watch', 'script', 'subscribe', 'unsubscribe', 'close', 'timeout', 'replicas', 'login',
    'tls', 'threads',
  ],
  accepts: [...Object.keys(require('ioredis/built/cluster/ClusterOptions').DEFAULT_CLUSTER_OPTIONS), 'redisOptions'],
  options: { retries: 'retryDelayOnFailover', recovery: 'redisOptions.socketTimeout' },
});
require('readline').createInterface({ input: process.stdin })
  .on('line', (text) => {
    const request = JSON.parse(text);
    run(request).then(
      (values) => tell({ id: request.id, values }),
      (error) => tell({ id: request.id, error: describe(error) }),
    );
  })
  .on('close', () => process.exit());
