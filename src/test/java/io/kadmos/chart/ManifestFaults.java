package io.kadmos.chart;

import com.google.gson.annotations.SerializedName;
import io.kubernetes.client.custom.IntOrString;
import io.kubernetes.client.custom.Quantity;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullUnmarked;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Finds what Kustomize or an API server would reject in rendered manifests. The model classes of the Kubernetes client
 * give the type of each field. The client's own parser is of no use here, because it turns numbers into text.
 */
@NullUnmarked // Any field of a manifest may be null.
final class ManifestFaults {

    private static final String MODELS = V1ObjectMeta.class.getPackageName();
    private static final Map<Class<?>, Map<String, Type>> FIELDS = new ConcurrentHashMap<>();
    /** What the API server requires in addition to the schemas from which the models are generated. */
    private static final Map<String, Set<String>> ALSO_REQUIRED = Map.of("V1PersistentVolumeClaimSpec",
            Set.of("accessModes"), "V1ServicePort", Set.of("port"), "V1HTTPIngressPath", Set.of("path"));

    private final List<String> faults = new ArrayList<>();
    private final boolean allowsNull;

    private ManifestFaults(boolean allowsNull) {
        this.allowsNull = allowsNull;
    }

    /** @param allowsNull whether an optional field may be null, which Kubernetes treats as absent */
    static List<String> of(String manifests, boolean allowsNull) {
        ManifestFaults found = new ManifestFaults(allowsNull);
        try {
            found.checkDocuments(manifests);
        } catch (YAMLException e) {
            found.faults.add(e.getMessage());
        }
        return found.faults;
    }

    private void checkDocuments(String manifests) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        for (Object document : new Yaml(options).loadAll(manifests)) {
            if (document instanceof Map<?, ?> object) {
                String kind = object.get("kind").toString();
                if (RenderedChart.CUSTOM_KINDS.contains(kind)) {
                    check(object.get("metadata"), V1ObjectMeta.class, kind + ".metadata");
                    checkCustom(object.get("spec"), kind + ".spec");
                } else {
                    check(object, model(kind), kind);
                }
            }
        }
    }

    /** In the chart's custom objects, only a port is not text. */
    private void checkCustom(Object value, String path) {
        switch (value) {
            case Map<?, ?> map -> map.forEach((key, each) -> checkCustom(each, path + "." + key));
            case List<?> list -> list.forEach(each -> checkCustom(each, path + "[]"));
            case null, default -> check(value, path.endsWith(".port") ? IntOrString.class : String.class, path);
        }
    }

    private void check(Object value, Type type, String path) {
        if (value == null) {
            require(allowsNull && !path.matches(".*(\\[]|requests\\.storage)"), path + " is null");
        } else if (type instanceof ParameterizedType generic) {
            Type element = List.of(generic.getActualTypeArguments()).getLast();
            if (value instanceof List<?> list && generic.getRawType() == List.class) {
                list.forEach(each -> check(each, element, path + "[]"));
            } else if (value instanceof Map<?, ?> map && generic.getRawType() == Map.class) {
                map.forEach((key, each) -> check(each, element, path + "." + key));
            } else {
                faults.add(path + " must be a " + type);
            }
        } else if (type instanceof Class<?> model && model.getPackageName().equals(MODELS)
                && value instanceof Map<?, ?> object) {
            checkObject(object, model, path);
        } else {
            require(switch (value) {
                case String text when type == Quantity.class -> text.matches("[0-9.]+[A-Za-z]*");
                case String _ -> Set.of(String.class, byte[].class, IntOrString.class).contains(type);
                case Boolean _ -> type == Boolean.class;
                case Number _ -> Set.of(Integer.class, Long.class, IntOrString.class, Quantity.class).contains(type);
                default -> false;
            }, path + " must be a " + type + ", not " + value);
        }
    }

    private void checkObject(Map<?, ?> object, Class<?> model, String path) {
        Map<String, Type> fields = FIELDS.computeIfAbsent(model, ManifestFaults::fields);
        object.forEach((key, value) -> {
            if (fields.containsKey(key)) {
                check(value, fields.get(key), path + "." + key);
            } else {
                faults.add(path + " has the unknown field " + key);
            }
        });
        for (Collection<?> names : List.of(required(model),
                ALSO_REQUIRED.getOrDefault(model.getSimpleName(), Set.of()))) {
            names.forEach(name -> require(object.get(name) != null, path + " lacks " + name));
        }
        if (object.get("env") instanceof List<?> env) {
            require(env.stream().map(each -> ((Map<?, ?>) each).get("name")).distinct().count() == env.size(),
                    path + " repeats a variable");
        }
        if (object.get("image") instanceof String image) {
            require(!image.matches("(.*/)?[:@].*"), path + " has an image without a repository");
        }
        if (object.get("data") instanceof Map<?, ?> data && data.get("job.yaml") instanceof String job) {
            checkDocuments(job);
        }
        if (path.equals("PodDisruptionBudget.spec")) {
            require(Objects.isNull(object.get("minAvailable")) != Objects.isNull(object.get("maxUnavailable")),
                    path + " must have one limit");
        }
    }

    private void require(boolean condition, String fault) {
        if (!condition) {
            faults.add(fault);
        }
    }

    private static Class<?> model(String kind) {
        return Objects.requireNonNull(Class.forName(V1ObjectMeta.class.getModule(), MODELS + ".V1" + kind), kind);
    }

    private static Map<String, Type> fields(Class<?> model) {
        Map<String, Type> fields = new HashMap<>();
        for (Field field : model.getDeclaredFields()) {
            if (field.isAnnotationPresent(SerializedName.class)) {
                fields.put(field.getAnnotation(SerializedName.class).value(), field.getGenericType());
            }
        }
        return fields;
    }

    private static Collection<?> required(Class<?> model) {
        try {
            return (Collection<?>) model.getField("openapiRequiredFields").get(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(model + " does not list its required fields", e);
        }
    }
}
