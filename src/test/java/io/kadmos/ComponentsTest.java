package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.stereotype.Component;

class ComponentsTest {

    private static final String MAIN_CLASSES = Kadmos.class.getProtectionDomain().getCodeSource().getLocation()
            .getPath();

    /** The demo registers its own routes, which an ordinary node must not have. */
    @Test
    void theScanFindsEveryComponentAndNoTestClass() {
        String[] scanned = Kadmos.class.getAnnotation(SpringBootApplication.class).scanBasePackages();

        assertThat(Stream.of(scanned).flatMap(each -> components(each, "")))
                .containsExactlyInAnyOrderElementsOf(components("io.kadmos", MAIN_CLASSES)
                        .filter(name -> !name.equals(Kadmos.class.getName()))
                        .filter(name -> !name.startsWith("io.kadmos.demo.")).toList());
    }

    /** The components of a package whose path contains {@code location}, including conditional components. */
    private static Stream<String> components(String basePackage, String location) {
        var scanner = new ClassPathScanningCandidateComponentProvider(false) {
            @Override
            protected boolean isCandidateComponent(MetadataReader reader) throws IOException {
                return reader.getResource().getURL().getPath().contains(location)
                        && reader.getAnnotationMetadata().isAnnotated(Component.class.getName());
            }
        };
        return scanner.findCandidateComponents(basePackage).stream().map(BeanDefinition::getBeanClassName);
    }
}
