package io.kadmos.cli.common;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Rejects an empty prefix, condition or TTL, which is what a script passes for a variable that is not set. */
public final class NotEmpty implements ITypeConverter<String> {

    @Override
    public String convert(String value) {
        if (value.isEmpty()) {
            throw new TypeConversionException("must not be empty; omit it if it should not apply");
        }
        return value;
    }
}
