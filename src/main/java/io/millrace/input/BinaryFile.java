package io.millrace.input;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A kind of file that is not text, and would be cut into meaningless pieces if it were read as
 * lines.
 */
public enum BinaryFile {
  AVRO("an Avro data file", "load it with 'millrace produce'", "Obj\\x01"),
  GZIP("compressed with gzip", "decompress it first", "\\x1f\\x8b\\x08"),
  ZSTD("compressed with zstd", "decompress it first", "\\x28\\xb5\\x2f\\xfd"),
  BZIP2("compressed with bzip2", "decompress it first", "BZh[1-9](1AY&SY|\\x17rE8P\\x90)"),
  XZ("compressed with xz", "decompress it first", "\\xfd7zXZ\\x00"),
  LZ4("compressed with lz4", "decompress it first", "\\x04\\x22\\x4d\\x18"),
  SNAPPY(
      "compressed with snappy",
      "decompress it first",
      "\\xff\\x06\\x00\\x00sNaPpY|\\x82SNAPPY\\x00"),
  COMPRESS("compressed with compress (.Z)", "decompress it first", "\\x1f\\x9d"),
  ZIP(
      "a workbook, as of Excel, or a ZIP archive",
      "save it as CSV, or unpack it",
      "PK(\\x03\\x04|\\x05\\x06)"),
  OLD_EXCEL(
      "a workbook of Excel, or another Office file", "save it as CSV", "\\xd0\\xcf\\x11\\xe0"),
  SEVEN_ZIP("a 7z archive", "unpack it first", "7z\\xbc\\xaf\\x27\\x1c"),
  RAR("a RAR archive", "unpack it first", "Rar!\\x1a\\x07"),
  // Text can begin with the following signatures too, so each needs a zero byte as well.
  TAR("a tar archive", "unpack it first", ".{99}\\x00.{157}ustar"),
  PARQUET("a Parquet file", "export it as JSON lines or CSV", "PAR[1E].*\\x00"),
  ORC("an ORC file", "export it as JSON lines or CSV", "ORC.*\\x00"),
  ARROW("an Arrow file", "export it as JSON lines or CSV", "ARROW1\\x00"),
  SQLITE("an SQLite database", "export it as JSON lines or CSV", "SQLite format 3\\x00");

  /** The number of first bytes that tell all kinds apart. */
  public static final int SIGNATURE_BYTES = 512;

  private final String description;
  private final String remedy;
  private final Pattern signature;

  BinaryFile(String description, String remedy, String signature) {
    this.description = description;
    this.remedy = remedy;
    this.signature = Pattern.compile(signature, Pattern.DOTALL);
  }

  /** The kind of the content that begins with these bytes; empty if it may be text. */
  public static Optional<BinaryFile> of(byte[] bytes, int from, int length) {
    String start =
        new String(bytes, from, Math.min(length, SIGNATURE_BYTES), StandardCharsets.ISO_8859_1);
    return Arrays.stream(values())
        .filter(kind -> kind.signature.matcher(start).lookingAt())
        .findFirst();
  }

  /** The kind and the remedy, as the predicate of a sentence. */
  public String refusal() {
    return "is " + description + "; " + remedy;
  }
}
