package io.kadmos.config.settings;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;

/**
 * Makes a range error show the value as it was typed. {@link KadmosSettings} validates values after conversion, when
 * {@code 300s} can no longer be distinguished from {@code 5m}.
 */
public final class OriginalValues implements ConfigurationPropertiesBindHandlerAdvisor {

    private final Environment environment;

    OriginalValues(Environment environment) {
        this.environment = environment;
    }

    @Override
    public BindHandler apply(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
                    Exception error) throws Exception {
                if (NestedExceptionUtils.getMostSpecificCause(error) instanceof OutOfRangeException range) {
                    throw range.withValue(environment.getRequiredProperty(range.key()));
                }
                return super.onFailure(name, target, context, error);
            }
        };
    }
}
