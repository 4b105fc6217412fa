package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;

/**
 * The size limit for a request's body.
 *
 * @param name of the setting that says so, or what the limit is for
 */
public record BodyLimit(int bytes, String name) {
  static BodyLimit of(SettingValues settings, Setting<Integer> limit) {
    return new BodyLimit(settings.get(limit), limit.name());
  }

  StreamException exceeded() {
    return StreamException.ofPublic(
        ErrorCode.FRAME_TOO_LARGE,
        "the request's body is too large: the limit is " + bytes + " bytes (" + name + ")");
  }
}
