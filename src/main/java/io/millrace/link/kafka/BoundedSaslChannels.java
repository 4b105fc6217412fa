package io.millrace.link.kafka;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import javax.security.auth.Subject;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * The builder of connections that log in by SASL. The library's authenticator allocates whatever
 * length a reply claims, which for the first bytes of a TLS or HTTP server is more than the heap.
 * So its reads pass through a check of those lengths.
 */
final class BoundedSaslChannels extends SaslChannelBuilder {
  private static final int MAX_REPLY_BYTES = 1 << 20;

  private BoundedSaslChannels(SecurityProtocol protocol, String mechanism, JaasContext login) {
    super(
        ConnectionMode.CLIENT,
        Map.of(mechanism, login),
        protocol,
        null,
        false,
        mechanism,
        null,
        null,
        null,
        Time.SYSTEM,
        new LogContext(),
        null);
  }

  static ChannelBuilder of(AbstractConfig config, SecurityProtocol protocol) {
    Map<String, Object> values = new HashMap<>(config.originals());
    values.putAll(config.values());
    BoundedSaslChannels channels =
        new BoundedSaslChannels(
            protocol,
            config.getString(SaslConfigs.SASL_MECHANISM),
            JaasContext.loadClientContext(values));
    channels.configure(values);
    return channels;
  }

  @Override
  protected SaslClientAuthenticator buildClientAuthenticator(
      Map<String, ?> configs,
      AuthenticateCallbackHandler handler,
      String id,
      String host,
      String service,
      TransportLayer transport,
      Subject subject) {
    TransportLayer checked =
        (TransportLayer)
            Proxy.newProxyInstance(
                TransportLayer.class.getClassLoader(),
                new Class<?>[] {TransportLayer.class},
                (proxy, method, arguments) -> invoke(transport, method, arguments));
    return super.buildClientAuthenticator(configs, handler, id, host, service, checked, subject);
  }

  /** A length is read into a buffer of its own, and no reply is as short as one. */
  private static @Nullable Object invoke(
      TransportLayer transport, Method method, Object @Nullable [] arguments) throws Throwable {
    Object result;
    try {
      result = method.invoke(transport, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
    if (method.getName().equals("read")
        && arguments != null
        && arguments[0] instanceof ByteBuffer length
        && length.capacity() == Integer.BYTES
        && !length.hasRemaining()
        && length.getInt(0) > MAX_REPLY_BYTES) {
      throw new IOException(
          "an authentication response claims to have " + length.getInt(0) + " bytes");
    }
    return result;
  }
}
