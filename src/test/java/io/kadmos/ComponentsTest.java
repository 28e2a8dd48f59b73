package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.stereotype.Component;

class ComponentsTest {

    @Test
    void listsEveryComponentIncludingConditionalOnes() {
        String mainClasses = Kadmos.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        var scanner = new ClassPathScanningCandidateComponentProvider(false) {
            @Override
            protected boolean isCandidateComponent(MetadataReader reader) throws IOException {
                return reader.getResource().getURL().getPath().contains(mainClasses)
                        && reader.getAnnotationMetadata().isAnnotated(Component.class.getName());
            }
        };

        List<String> found = scanner.findCandidateComponents("io.kadmos").stream()
                .map(BeanDefinition::getBeanClassName).toList();

        assertThat(Components.all()).extracting(Class::getName).containsExactlyInAnyOrderElementsOf(found);
    }
}
