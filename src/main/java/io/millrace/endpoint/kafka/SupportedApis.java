package io.millrace.endpoint.kafka;

import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The handlers of one event loop by API, and the versions that they serve. */
public final class SupportedApis {
  private final Map<ApiMessageType, ApiHandler<?>> handlers = new EnumMap<>(ApiMessageType.class);

  public SupportedApis(List<ApiHandler<?>> all) {
    for (ApiHandler<?> handler : all) {
      if (handlers.put(handler.api(), handler) != null) {
        throw new IllegalStateException("two handlers of " + handler.api());
      }
    }
  }

  /** The handler of an API; null if the API is not supported. */
  @Nullable ApiHandler<?> handler(ApiMessageType api) {
    return handlers.get(api);
  }

  /** All handlers, ordered by API key. */
  Collection<ApiHandler<?>> all() {
    return handlers.values();
  }

  /** The versions of the APIs that this node serves. */
  public ApiVersionCollection versions() {
    ApiVersionCollection versions = new ApiVersionCollection();
    all().forEach(each -> versions.add(range(each)));
    return versions;
  }

  /** The response to an unknown version of ApiVersions, to be sent in version 0 (KIP-511). */
  static ApiVersionsResponseData unknownVersion(ApiHandler<?> apiVersions) {
    ApiVersionCollection versions = new ApiVersionCollection();
    versions.add(range(apiVersions));
    return new ApiVersionsResponseData()
        .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
        .setApiKeys(versions);
  }

  private static ApiVersion range(ApiHandler<?> handler) {
    return new ApiVersion()
        .setApiKey(handler.api().apiKey())
        .setMinVersion(handler.advertisedMinVersion())
        .setMaxVersion(handler.maxVersion());
  }
}
