import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** The loop that the drivers of Jedis and Lettuce share. See docs/drivers.md. */
abstract class Driver {
  /** A line of the harness. */
  static class Request {
    int id;
    @SerializedName("do")
    String what;
    List<Seed> seeds;
    Integer timeoutMillis;
    boolean replicas;
    String user;
    String password;
    String ca;
    String channel;
    Map<String, String> options = Map.of();
    List<String[]> commands;
  }

  /** The address of a node. */
  static class Seed {
    String host;
    int port;
  }

  private static final Gson JSON = new Gson();
  private static final PrintStream OUT = new PrintStream(System.out, true, UTF_8);

  /** Carries out a request, and returns a value for each of its commands. */
  abstract List<?> run(Request request) throws Exception;

  static void tell(Map<String, ?> line) {
    OUT.println(JSON.toJson(line));
  }

  static String describe(Throwable error) {
    StringBuilder text = new StringBuilder(error.toString());
    for (Throwable other : error.getSuppressed()) {
      text.append(", after ").append(describe(other));
    }
    return error.getCause() == null ? text.toString() : text + ", caused by " + describe(error.getCause());
  }

  /** Greets, and answers requests until the input ends. */
  void serve(Map<String, ?> greeting) throws IOException {
    tell(greeting);
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(text -> {
      Request request = JSON.fromJson(text, Request.class);
      // Applications share a client between threads, so a call that hangs does not hold up the next.
      new Thread(() -> answer(request)).start();
    });
    System.exit(0);
  }

  private void answer(Request request) {
    try {
      tell(Map.of("id", request.id, "values", run(request)));
    } catch (Exception error) {
      tell(Map.of("id", request.id, "error", describe(error)));
    } catch (Error crash) {
      crash.printStackTrace();
      System.exit(1);
    }
  }
}
