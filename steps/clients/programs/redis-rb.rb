# Implements the verbs of package clients (clients.go) with the cluster client of redis-rb. Since version 5, that is
# in the gem redis-clustering.
require 'json'
require 'openssl'
require 'redis'
CLUSTERING = Redis::VERSION.to_i >= 5
require 'redis-clustering' if CLUSTERING

VERBS = {
  'set' => ->(client, key, value) { client.set(key, value) && [] },
  'get' => ->(client, key) { [client.get(key)] },
  'mset' => ->(client, *pairs) { client.mset(*pairs) && [] },
  'mget' => ->(client, *keys) { client.mget(*keys) },
  'pipeline' => lambda do |client, *pairs|
    pairs = pairs.each_slice(2).to_a
    answers = client.pipelined do |pipe|
      pairs.each { |key, value| pipe.set(key, value) }
      pairs.each { |key, _| pipe.get(key) }
    end
    answers.drop(pairs.size)
  end,
  'publish' => ->(client, channel, message) { client.publish(channel, message) && [] },
  'receive' => lambda do |client, channel|
    received = []
    client.subscribe(channel) do |on|
      on.message do |_, message|
        received << message
        client.unsubscribe
      end
    end
    received
  end
}.freeze

# The environment has the password and the certificates of a secured cluster.
def secrets
  wanted = {}
  wanted[:password] = ENV['REDISCLI_AUTH'] if ENV['REDISCLI_AUTH']
  if ENV['CLUSTERSPEC_CACERT']
    wanted[:ssl_params] = {
      ca_file: ENV['CLUSTERSPEC_CACERT'],
      cert: OpenSSL::X509::Certificate.new(File.read(ENV['CLUSTERSPEC_CERT'])),
      key: OpenSSL::PKey.read(File.read(ENV['CLUSTERSPEC_KEY']))
    }
  end
  wanted
end

def connect(host, port, reads)
  scheme = ENV['CLUSTERSPEC_CACERT'] ? 'rediss' : 'redis'
  seeds = ["#{scheme}://#{host}:#{port}"]
  options = { replica: reads == 'replicas', **secrets }
  CLUSTERING ? Redis::Cluster.new(nodes: seeds, **options) : Redis.new(cluster: seeds, **options)
end

# 4.8.0 reloads the slots when a node refuses connections. But the port proxy of a container engine accepts connections to a
# dead node and then closes them. So after a connection error, the client is replaced by a new one, as an application would do.
def serve(*seed)
  client = connect(*seed)
  $stdin.each_line do |line|
    verb, *words = JSON.parse(line)
    begin
      client ||= connect(*seed)
      answer = ['ok', *VERBS.fetch(verb).call(client, *words)]
    rescue Redis::BaseError => e
      client = nil if e.is_a?(Redis::ConnectionError)
      answer = ['error', "#{e.class}: #{e.message}"]
    end
    puts JSON.generate(answer)
  end
end

$stdout.sync = true
puts JSON.generate(['redis-rb', Redis::VERSION])
serve(*ARGV)
