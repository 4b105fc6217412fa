/**
 * The object store on S3 and on stores with its API, through AWS's SDK. No other package refers to
 * the SDK, so a node loads it only with its first request.
 *
 * <p>Threading: thread-safe; every call blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.tier.s3;
