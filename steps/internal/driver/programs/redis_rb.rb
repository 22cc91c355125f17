# frozen_string_literal: true

# The driver of redis-rb 4, and of redis-clustering 5 and later. See docs/drivers.md.
require 'json'
require 'redis'
CLUSTERING = Redis::VERSION.to_i >= 5
require 'redis-clustering' if CLUSTERING

$stdout.sync = true

def tell(line)
  $stdout.write("#{JSON.generate(line)}\n")
end

def tls_of(request)
  return { ca_file: request[:ca] } unless request[:cert]

  require 'openssl'
  { ca_file: request[:ca], cert: OpenSSL::X509::Certificate.new(File.read(request[:cert])),
    key: OpenSSL::PKey.read(File.read(request[:key])) }
end

def options_of(request)
  options = { replica: request[:replicas], username: request[:user], password: request[:password] }.compact
  options.merge!(ssl: true, ssl_params: tls_of(request)) if request[:ca]
  options[:timeout] = request[:timeoutMillis] / 1000.0 if request[:timeoutMillis]
  options.merge(request.fetch(:options, {}))
end

def connect(request)
  seeds = request[:seeds].map { |seed| seed.slice(:host, :port) }
  options = options_of(request)
  CLUSTERING ? Redis::Cluster.new(nodes: seeds, **options) : Redis.new(cluster: seeds, **options)
end

def send_all(to, commands)
  commands.map do |name, *words|
    name == 'EVAL' ? to.eval(words[0], keys: words.drop(2)) : to.public_send(name.downcase, *words)
  end
end

def subscribers
  @subscribers ||= []
end

# A client has one subscription at a time, so each gets a copy. ssubscribe returns when it has ended.
def subscribe(client, channel)
  subscriber = client.dup
  subscribers << subscriber
  Thread.new { listen(subscriber, channel) }
  []
end

def listen(client, channel)
  client.ssubscribe(channel) { |on| on.smessage { |from, message| tell(channel: from, message: message) } }
  tell(channel: channel, ended: 'ssubscribe has returned')
rescue StandardError => e
  tell(channel: channel, ended: e.inspect)
end

def listen_plainly(client, channel)
  client.subscribe(channel) { |on| on.message { |from, message| tell(channel: from, message: message) } }
end

def transaction(client, request)
  queue = ->(to) { to.multi { |inner| send_all(inner, request[:commands]) } || raise('a watched key has changed') }
  request[:watch] ? client.watch(request[:watch], &queue) : queue.call(client)
end

def run(client, request)
  case request[:do]
  when 'call' then send_all(client, request[:commands])
  when 'pipeline' then client.pipelined { |to| send_all(to, request[:commands]) }
  when 'transaction' then transaction(client, request)
  when 'listen' then listen_plainly(client, request[:channel])
  when 'close' then [*subscribers, client].each(&:close).then { [] }
  else subscribe(client, request[:channel])
  end
end

def answer(client, request)
  tell(id: request[:id], values: run(client, request))
rescue StandardError => e
  tell(id: request[:id], error: e.inspect)
end

ACCEPTS = %w[connect_timeout read_timeout write_timeout timeout reconnect_attempts replica].freeze
CLUSTERING_ACCEPTS = %w[connect_with_original_config fixed_hostname replica_affinity slow_command_timeout].freeze
tell(library: 'redis-rb', version: Redis::VERSION, accepts: ACCEPTS + (CLUSTERING ? CLUSTERING_ACCEPTS : []),
     can: %w[pipeline transaction watch script timeout replicas login tls threads close] +
          (CLUSTERING ? %w[subscribe] : []),
     options: { retries: 'reconnect_attempts', addresses: ('connect_with_original_config' if CLUSTERING) }.compact)
client = nil
$stdin.set_encoding('UTF-8').each_line do |text|
  request = JSON.parse(text, symbolize_names: true)
  next Thread.new { answer(client, request) } if request[:thread]
  next answer(client, request) if request[:do] != 'open'

  client = connect(request)
  tell(id: request[:id])
rescue StandardError => e
  tell(id: request[:id], error: e.inspect)
end
