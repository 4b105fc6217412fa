package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * The client on the Vert.x of the class path; run by {@code scripts/full.d/91-vertx-versions.sh}.
 * The arguments are the folder of the client's classes, a topic, and the TCP and HTTP addresses.
 */
public final class VertxVersionCheck {
  private static final int TIMEOUT_SECONDS = 60;
  private static final Pattern VERTX_METHOD =
      Pattern.compile("Methodref .*// (io/vertx/\\S+)\\.(\\S+):(\\S+)");

  private VertxVersionCheck() {}

  public static void main(String[] arguments) throws Exception {
    requireMethods(Path.of(arguments[0]));
    Vertx vertx = Vertx.vertx();
    try {
      sendAndProcess(vertx, arguments[1], "tcp", arguments[2]);
      sendAndProcess(vertx, arguments[1], "websocket", arguments[3]);
    } finally {
      vertx.close().await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static void sendAndProcess(Vertx vertx, String topic, String via, String address)
      throws Exception {
    MillraceClient client =
        MillraceClient.create(vertx, Map.of("bootstrap.servers", address, "via", via));
    client
        .producer(Map.of())
        .send(ProducerRecord.ofText(topic, null, via))
        .await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    Promise<Void> processed = Promise.promise();
    Consumer member = client.consumer(Map.of("group.id", topic, "auto.offset.reset", "earliest"));
    member
        .process(
            record -> {
              if (via.equals(record.valueText())) {
                processed.tryComplete();
              }
              return Future.succeededFuture();
            })
        .onFailure(processed::tryFail);
    member.subscribe(Subscription.topics(topic)).onFailure(processed::tryFail);
    processed.future().eventually(client::close).await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** Looks for every method of Vert.x that the classes call, also on paths that no send takes. */
  private static void requireMethods(Path classes) throws IOException {
    StringWriter listing = new StringWriter();
    try (Stream<Path> files = Files.list(classes)) {
      String[] options =
          Stream.concat(Stream.of("-v"), files.map(Path::toString)).toArray(String[]::new);
      PrintWriter out = new PrintWriter(listing);
      ToolProvider.findFirst("javap").orElseThrow().run(out, out, options);
    }
    var calls = VERTX_METHOD.matcher(listing.toString()).results().toList();
    List<String> missing =
        calls.stream()
            .filter(call -> !exists(call.group(1), call.group(2), call.group(3)))
            .map(call -> call.group(1) + "." + call.group(2) + call.group(3))
            .distinct()
            .toList();
    if (calls.isEmpty() || !missing.isEmpty()) {
      throw new AssertionError("of " + calls.size() + " methods, this Vert.x lacks " + missing);
    }
  }

  private static boolean exists(String owner, String name, String descriptor) {
    ClassLoader loader = Vertx.class.getClassLoader();
    try {
      Class<?> type = Class.forName(owner.replace('/', '.'), false, loader);
      Stream<MethodType> present =
          name.contains("<init>")
              ? Arrays.stream(type.getDeclaredConstructors())
                  .map(each -> MethodType.methodType(void.class, each.getParameterTypes()))
              : Arrays.stream(type.getMethods())
                  .filter(each -> each.getName().equals(name))
                  .map(
                      each ->
                          MethodType.methodType(each.getReturnType(), each.getParameterTypes()));
      return present.map(MethodType::toMethodDescriptorString).anyMatch(descriptor::equals);
    } catch (ClassNotFoundException e) {
      return false;
    }
  }
}
