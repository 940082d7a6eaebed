package dev.ensembled.reconciler.spec.model;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.io.IOException;

/**
 * Loads Jackson's model of pods only when a spec has a pod template. That model has hundreds of classes, and loading
 * them takes much of the time of a command that reads a single file.
 */
final class WhenPresent extends JsonDeserializer<PodTemplateSpec> {
    @Override
    public PodTemplateSpec deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return context.readValue(parser, PodTemplateSpec.class);
    }
}
