/**
 * The files of a secure cluster: certificate authorities, a folder for each node, and the settings
 * of clients.
 *
 * <p>Threading: the command's thread, which waits for files and for the JDK's keytool.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli.setup;
