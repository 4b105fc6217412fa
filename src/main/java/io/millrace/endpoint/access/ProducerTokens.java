package io.millrace.endpoint.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TicketProducerIds;
import io.millrace.model.TopicId;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The signed form of a producer id, which binds it to a topic and to a ticket's issuer and subject.
 * Any node can check it, and none stores it. A client without a ticket gets the bare id, since it
 * may send batches with any producer id anyway.
 */
public final class ProducerTokens {
  private static final String HASH = "HmacSHA256";

  private final Identity owner;
  private final TopicId topic;
  private final List<ClusterKey> keys;

  ProducerTokens(Identity owner, TopicId topic, List<ClusterKey> keys) {
    this.owner = owner;
    this.topic = topic;
    this.keys = keys;
  }

  public String sign(long producerId) {
    ClusterKey key = owner.ticketKey();
    return key == null ? Long.toString(producerId) : sign(Long.toString(producerId), key);
  }

  private String sign(String id, ClusterKey key) {
    // No ticket begins so, and only the last part can contain the separator.
    String text =
        String.join(
            "\0",
            "producer",
            id,
            topic.toString(),
            owner.holder().subject(),
            owner.principal().name());
    try {
      Mac mac = Mac.getInstance(HASH);
      mac.init(new SecretKeySpec(key.value().array(), HASH));
      return id
          + "."
          + Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(utf8(text)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HASH, e);
    }
  }

  /**
   * @throws StreamException PRODUCER_FENCED unless one of the keys has signed it for this owner
   */
  public long verify(String token) {
    if (owner.ticketKey() == null && isBareId(token)) {
      return Long.parseLong(token);
    }
    String id = token.substring(0, Math.max(0, token.indexOf('.')));
    if (keys.stream().noneMatch(key -> MessageDigest.isEqual(utf8(sign(id, key)), utf8(token)))) {
      throw new StreamException(
          ErrorCode.PRODUCER_FENCED,
          "the producer was not issued for this subject and topic; get one with placeRecords");
    }
    return Long.parseLong(id);
  }

  private static boolean isBareId(String token) {
    try {
      return TicketProducerIds.contains(Long.parseLong(token));
    } catch (NumberFormatException e) {
      return false;
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
