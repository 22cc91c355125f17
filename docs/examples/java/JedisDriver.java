import java.io.FileInputStream;
import java.io.InputStream;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import redis.clients.jedis.ClusterCommandObjects;
import redis.clients.jedis.ClusterPipeline;
import redis.clients.jedis.CommandObject;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisShardedPubSub;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;

/** A driver of Jedis 7.2 and later: clusterspec run --client 'exec:java -cp lib/*:. JedisDriver'. */
public class JedisDriver extends Driver {
  private final ClusterCommandObjects commands = new ClusterCommandObjects();
  private final Map<String, JedisShardedPubSub> subscriptions = new ConcurrentHashMap<>();
  private volatile RedisClusterClient client;
  private volatile boolean readsFromReplicas;

  /** Runs the driver. */
  public static void main(String[] args) throws Exception {
    new JedisDriver().serve(Map.of(
        "library", "Jedis",
        "version", String.valueOf(RedisClusterClient.class.getPackage().getImplementationVersion()),
        "can", List.of("pipeline", "script", "subscribe", "unsubscribe", "close", "timeout", "replicas", "login", "tls",
            "threads"),
        "accepts", List.of("maxAttempts", "topologyRefreshPeriod"),
        "options", Map.of("retries", "maxAttempts", "recovery", "topologyRefreshPeriod")));
  }

  @Override
  List<?> run(Request request) throws Exception {
    switch (request.what) {
      case "open" -> open(request);
      case "subscribe" -> new Thread(() -> listen(request.channel)).start();
      case "unsubscribe" -> subscriptions.remove(request.channel).sunsubscribe();
      case "close" -> {
        subscriptions.values().forEach(JedisShardedPubSub::sunsubscribe);
        client.close();
      }
      case "pipeline" -> {
        return pipeline(request.commands);
      }
      default -> {
        return Arrays.asList(new Object[] {call(request.commands.get(0))});
      }
    }
    return List.of();
  }

  private void open(Request request) throws Exception {
    var config = DefaultJedisClientConfig.builder().user(request.user).password(request.password);
    if (request.timeoutMillis != null) {
      config.timeoutMillis(request.timeoutMillis);
    }
    if (request.replicas) {
      config.readOnlyForRedisClusterReplicas();
    }
    if (request.ca != null) {
      config.ssl(true).sslSocketFactory(trusting(request.ca));
    }
    var builder = RedisClusterClient.builder()
        .nodes(request.seeds.stream().map(seed -> new HostAndPort(seed.host, seed.port)).collect(Collectors.toSet()));
    if (request.options.containsKey("maxAttempts")) {
      builder.maxAttempts(Integer.parseInt(request.options.get("maxAttempts")));
    }
    if (request.options.containsKey("topologyRefreshPeriod")) {
      builder.topologyRefreshPeriod(Duration.parse("PT" + request.options.get("topologyRefreshPeriod")));
    }
    readsFromReplicas = request.replicas;
    client = builder.clientConfig(config.build()).build();
  }

  private static SSLSocketFactory trusting(String file) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null);
    try (InputStream authority = new FileInputStream(file)) {
      store.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(authority));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  private CommandObject<?> build(String[] words) {
    return switch (words[0]) {
      case "GET" -> commands.get(words[1]);
      case "SET" -> commands.set(words[1], words[2]);
      case "INCR" -> commands.incr(words[1]);
      case "MGET" -> commands.mget(Arrays.copyOfRange(words, 1, words.length));
      default -> commands.eval(words[1], 1, words[3]);
    };
  }

  private Object call(String[] words) {
    boolean toReplica = readsFromReplicas && words[0].endsWith("GET");
    return toReplica ? client.executeCommandToReplica(build(words)) : client.executeCommand(build(words));
  }

  private List<Object> pipeline(List<String[]> all) {
    List<Response<?>> responses = new ArrayList<>();
    try (ClusterPipeline pipeline = client.pipelined()) {
      all.forEach(words -> responses.add(pipeline.executeCommand(build(words))));
      pipeline.sync();
    }
    return responses.stream().map(JedisDriver::valueOf).toList();
  }

  private static Object valueOf(Response<?> response) {
    try {
      return response.get();
    } catch (RuntimeException error) {
      return Map.of("error", describe(error));
    }
  }

  // A subscription has one connection and one slot, and ssubscribe returns when it has ended.
  private void listen(String channel) {
    JedisShardedPubSub subscription = new JedisShardedPubSub() {
      @Override
      public void onSMessage(String from, String message) {
        tell(Map.of("channel", from, "message", message));
      }
    };
    subscriptions.put(channel, subscription);
    try {
      client.ssubscribe(subscription, channel);
      tell(Map.of("channel", channel, "ended", "ssubscribe has returned"));
    } catch (RuntimeException error) {
      tell(Map.of("channel", channel, "ended", describe(error)));
    }
  }
}
