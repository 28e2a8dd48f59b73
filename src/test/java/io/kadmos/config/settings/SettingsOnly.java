package io.kadmos.config.settings;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Import;

/** An application that binds the settings as a node does, and starts nothing else. */
@EnableConfigurationProperties(KadmosSettings.class)
@Import(OriginalValues.class)
public class SettingsOnly {}
