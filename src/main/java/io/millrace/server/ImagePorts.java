package io.millrace.server;

import io.millrace.endpoint.Listener;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.server.GivenSettings.Given;
import java.util.List;
import java.util.Optional;

/**
 * The client ports of the container image, which binds them to every address. A port is open
 * without TLS and authentication only with {@code insecure.allow}, or if Kafka's variables name it.
 */
final class ImagePorts {
  /** The ports that Kafka does not have. */
  static final List<Listener> OTHERS = List.of(Listener.TCP, Listener.HTTP);

  private static final String ALLOW = ListenerSettings.INSECURE_ALLOW.name();
  private static final String SECURE =
      "docker run -p 9092:9092 -p 8080:8080 -p 7070:7070 -v millrace:/var/lib/millrace"
          + " -v \"$PWD/tls:/tls:ro\" millrace --set security.mode=enforce"
          + " --set tls.certificate.file=/tls/server.pem --set tls.key.file=/tls/server.key"
          + " --set kafka.tls.enable=true --set http.tls.enable=true --set tcp.tls.enable=true";
  private static final String OPEN =
      "docker run -p 127.0.0.1:9092:9092 -p 127.0.0.1:8080:8080 -p 127.0.0.1:7070:7070"
          + " -v millrace:/var/lib/millrace -e MILLRACE_INSECURE_ALLOW=true millrace";

  private final GivenSettings own;

  ImagePorts(GivenSettings own) {
    this.own = own;
  }

  /**
   * Opens Kafka's listeners, and no other unprotected port. A given {@code insecure.allow} decides
   * instead.
   *
   * @param cause the variable that asks for the listeners
   */
  void openOnlyKafka(Given cause) {
    if (own.values().get(ListenerSettings.INSECURE_ALLOW)) {
      return;
    }
    OTHERS.stream()
        .filter(this::isOpenByImage)
        .forEach(
            port ->
                keepOnLoopback(
                    port,
                    cause,
                    "opens only Kafka's listeners; MILLRACE_INSECURE_ALLOW=true opens all ports"));
    if (hasOpenKafkaListener()) {
      own.imply(ALLOW, "true", cause);
    }
  }

  private boolean hasOpenKafkaListener() {
    try {
      return new KafkaListenerCheck(own.values()).hasOpenListener()
          || SettingsCheck.isOpen(own.values(), Listener.KAFKA);
    } catch (StreamException e) {
      return false; // SettingsCheck names the malformed setting.
    }
  }

  /**
   * Takes back the image's address of a port. Another address stays.
   *
   * @param reason the end of a sentence whose subject is the cause
   */
  void keepOnLoopback(Listener port, Given cause, String reason) {
    if (hasImagesHost(port)) {
      own.give(port.host().name(), new Given("127.0.0.1", cause.origin()));
      own.warn("%s is 127.0.0.1, since %s %s".formatted(port.host(), cause.origin(), reason));
    }
  }

  /**
   * The two commands that start the image, if its own addresses are a reason to refuse the start.
   */
  List<String> remedies() {
    boolean isRefused =
        !own.problems().isEmpty()
            && !own.values().get(ListenerSettings.INSECURE_ALLOW)
            && OTHERS.stream().anyMatch(this::isOpenByImage);
    return isRefused
        ? List.of(
            "to start the image with TLS and authentication: " + SECURE,
            "to let everyone who reaches its ports read and write everything: " + OPEN)
        : List.of();
  }

  private boolean isOpenByImage(Listener port) {
    return hasImagesHost(port) && SettingsCheck.isOpen(own.values(), port);
  }

  private boolean hasImagesHost(Listener port) {
    Given images = new Given("0.0.0.0", "environment " + port.host().environmentName());
    return own.find(port.host().name()).equals(Optional.of(images));
  }
}
