package dev.ensembled.reconciler.desired;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The pod template that an ensemble keeps while the spec asks for a new one, together with what its pods need
 * (docs/invariants.md, rule 14). It cannot be derived from the spec, so it is read from the StatefulSet. A ConfigMap
 * holds a copy in case the StatefulSet is edited or deleted.
 *
 * <p>The copy is signed with the super user's password, so that permission to edit ConfigMaps is not enough to make the
 * daemon create pods.
 *
 * @param claims the claim templates, which are immutable
 * @param files the data of the ConfigMap that the template mounts; empty if that ConfigMap was lost
 */
public record ReleasedTemplate(JsonNode template, JsonNode claims, Map<String, String> files) {
    private static final String CONTENT = "released.json";
    private static final String SIGNATURE = "signature";
    private static final String ALGORITHM = "HmacSHA256";

    public ReleasedTemplate {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    /**
     * Returns the released template; empty if it is lost, or if the StatefulSet was written by a previous owner.
     *
     * @param manager ensembled's field manager
     * @param passwords the super user's passwords
     */
    public static Optional<ReleasedTemplate> find(
            ObjectNames names,
            Optional<StatefulSet> set,
            List<ConfigMap> configMaps,
            String manager,
            List<String> passwords) {
        Optional<ReleasedTemplate> copy =
                data(configMaps, names.releasedTemplate()).flatMap(data -> read(data, passwords));
        if (set.isEmpty()) {
            return copy;
        }
        JsonNode live = CanonicalJson.tree(set.get());
        Map<String, String> aspects = aspects(live.at("/spec/template"));
        JsonNode applied =
                FieldOwner.fieldsByManager(live).getOrDefault(manager, live).at("/spec/template");
        ObjectNode template = (applied.isObject() ? applied : live.at("/spec/template")).deepCopy();
        aspects.forEach((aspect, value) -> Aspects.put(template, aspect, value));
        return copy.filter(found -> found.aspects().equals(aspects))
                .or(() -> aspects.isEmpty() ? Optional.empty() : Optional.of(of(template, set.get(), configMaps)));
    }

    /** Combines a pod template with the StatefulSet's claim templates and the files that the template mounts. */
    public static ReleasedTemplate of(JsonNode template, StatefulSet set, List<ConfigMap> configMaps) {
        return new ReleasedTemplate(
                CanonicalJson.sorted(template),
                CanonicalJson.tree(set.getSpec().getVolumeClaimTemplates()),
                data(configMaps, configMap(template)).orElse(Map.of()));
    }

    /**
     * Whether applying the given StatefulSet would change the pod template, or would be rejected for its storage class.
     */
    public boolean differsFrom(StatefulSet desired) {
        JsonNode spec = CanonicalJson.tree(desired).path("spec");
        return !aspects().equals(aspects(spec.path("template")))
                || !claims.findValuesAsText("storageClassName")
                        .equals(spec.path("volumeClaimTemplates").findValuesAsText("storageClassName"));
    }

    /** The name of the ConfigMap that the template mounts. */
    String configMap() {
        return configMap(template);
    }

    private static String configMap(JsonNode template) {
        return PodTemplate.entry(template.at("/spec/volumes"), "name", PodVolumes.CONFIG)
                .at("/configMap/name")
                .asText();
    }

    private Map<String, String> aspects() {
        return aspects(template);
    }

    private static Map<String, String> aspects(JsonNode template) {
        Map<String, String> annotations = new TreeMap<>();
        template.at("/metadata/annotations")
                .properties()
                .forEach(entry ->
                        annotations.put(entry.getKey(), entry.getValue().asText()));
        return Aspects.of(annotations);
    }

    /** Returns the signed copy as ConfigMap data. */
    Map<String, String> signed(String password) {
        String content = CanonicalJson.tree(this).toString();
        return Map.of(CONTENT, content, SIGNATURE, signature(content, password));
    }

    private static Optional<ReleasedTemplate> read(Map<String, String> data, List<String> passwords) {
        String content = data.getOrDefault(CONTENT, "");
        if (passwords.stream()
                .noneMatch(password -> signature(content, password).equals(data.get(SIGNATURE)))) {
            return Optional.empty();
        }
        try {
            return Optional.of(CanonicalJson.MAPPER.readValue(content, ReleasedTemplate.class));
        } catch (JsonProcessingException e) {
            // A newer version of the daemon wrote the copy. The StatefulSet has the template too.
            return Optional.empty();
        }
    }

    private static Optional<Map<String, String>> data(List<ConfigMap> configMaps, String name) {
        return configMaps.stream()
                .filter(map -> map.getMetadata().getName().equals(name))
                .findFirst()
                .map(ConfigMap::getData);
    }

    private static String signature(String content, String password) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(("template:" + password).getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return HexFormat.of().formatHex(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
