package io.millrace.model.config;

/**
 * The value that one source has for a setting.
 *
 * @param text as users write it
 */
public record SettingLevel(SettingSource source, String text) {}
