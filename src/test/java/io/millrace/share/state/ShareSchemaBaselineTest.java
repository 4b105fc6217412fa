package io.millrace.share.state;

import io.millrace.coordinator.codec.SchemaBaseline;

class ShareSchemaBaselineTest extends SchemaBaseline {
  ShareSchemaBaselineTest() {
    super(ShareStateCodec.RELEASED, ShareStateCodec.KINDS);
  }
}
