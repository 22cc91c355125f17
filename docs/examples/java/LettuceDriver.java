import io.lettuce.core.LettuceVersion;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.io.File;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** A driver of Lettuce 6.4 and later: clusterspec run --client 'exec:java -cp lib/*:. LettuceDriver'. */
public class LettuceDriver extends Driver {
  private volatile RedisClusterClient client;
  private volatile StatefulRedisClusterConnection<String, String> connection;
  private volatile StatefulRedisClusterPubSubConnection<String, String> subscriber;

  /** Runs the driver. */
  public static void main(String[] args) throws Exception {
    new LettuceDriver().serve(Map.of(
        "library", "Lettuce",
        "version", String.valueOf(LettuceVersion.getVersion()).replaceFirst("\\.RELEASE.*", ""),
        "can", List.of("pipeline", "script", "subscribe", "unsubscribe", "close", "timeout", "replicas", "login", "tls",
            "threads"),
        "accepts", List.of("maxRedirects", "enablePeriodicRefresh"),
        "options", Map.of("retries", "maxRedirects", "recovery", "enablePeriodicRefresh")));
  }

  @Override
  List<?> run(Request request) {
    switch (request.what) {
      case "open" -> open(request);
      case "subscribe" -> subscriber().sync().ssubscribe(request.channel);
      case "unsubscribe" -> subscriber().sync().sunsubscribe(request.channel);
      case "close" -> client.shutdown();
      default -> { // commands that are sent before the first reply is awaited are a pipeline
        return request.commands.stream().map(this::send).toList().stream().map(LettuceDriver::valueOf).toList();
      }
    }
    return List.of();
  }

  private void open(Request request) {
    var options = ClusterClientOptions.builder();
    if (request.timeoutMillis != null) {
      Duration timeout = Duration.ofMillis(request.timeoutMillis);
      options.timeoutOptions(TimeoutOptions.enabled(timeout));
      options.socketOptions(SocketOptions.builder().connectTimeout(timeout).build());
    }
    if (request.ca != null) {
      options.sslOptions(SslOptions.builder().trustManager(new File(request.ca)).build());
    }
    if (request.options.containsKey("maxRedirects")) {
      options.maxRedirects(Integer.parseInt(request.options.get("maxRedirects")));
    }
    if (request.options.containsKey("enablePeriodicRefresh")) {
      Duration period = Duration.parse("PT" + request.options.get("enablePeriodicRefresh"));
      options.topologyRefreshOptions(ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(period).build());
    }
    client = RedisClusterClient.create(request.seeds.stream().map(seed -> uriOf(seed, request)).toList());
    client.setOptions(options.build());
    connection = client.connect();
    if (request.replicas) {
      connection.setReadFrom(ReadFrom.REPLICA_PREFERRED);
    }
  }

  private static RedisURI uriOf(Seed seed, Request request) {
    RedisURI.Builder uri = RedisURI.builder().withHost(seed.host).withPort(seed.port).withSsl(request.ca != null);
    if (request.password != null) {
      uri.withAuthentication(request.user, request.password);
    }
    if (request.timeoutMillis != null) {
      uri.withTimeout(Duration.ofMillis(request.timeoutMillis));
    }
    return uri.build();
  }

  private CompletionStage<?> send(String[] words) {
    var to = connection.async();
    return switch (words[0]) {
      case "GET" -> to.get(words[1]);
      case "SET" -> to.set(words[1], words[2]);
      case "INCR" -> to.incr(words[1]);
      case "MGET" -> to.mget(Arrays.copyOfRange(words, 1, words.length))
          .thenApply(pairs -> pairs.stream().map(pair -> pair.getValueOrElse(null)).toList());
      default -> to.eval(words[1], ScriptOutputType.VALUE, words[3]);
    };
  }

  private static Object valueOf(CompletionStage<?> reply) {
    try {
      return reply.toCompletableFuture().join();
    } catch (CompletionException error) {
      return Map.of("error", describe(error.getCause()));
    }
  }

  private synchronized StatefulRedisClusterPubSubConnection<String, String> subscriber() {
    if (subscriber == null) {
      subscriber = client.connectPubSub();
      subscriber.addListener(new RedisPubSubAdapter<>() {
        @Override
        public void smessage(String channel, String message) {
          tell(Map.of("channel", channel, "message", message));
        }

        @Override
        public void sunsubscribed(String channel, long count) {
          tell(Map.of("channel", channel, "ended", "sunsubscribed"));
        }
      });
    }
    return subscriber;
  }
}
