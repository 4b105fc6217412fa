package io.millrace.metadata;

/** The refusal of a metadata log whose version is later than this release supports. */
public final class LaterVersionException extends IllegalStateException {
  LaterVersionException(int version) {
    super(
        "metadata log: its version is %s, this server reads 1 to %s; run the newer release that wrote it"
            .formatted(version, MetadataState.SUPPORTED_VERSION));
  }
}
