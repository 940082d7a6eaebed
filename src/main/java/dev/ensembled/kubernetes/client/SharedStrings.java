package dev.ensembled.kubernetes.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;

/**
 * Interns all deserialized strings. The objects of a thousand ensembles have most of their strings in common, and the
 * scripts in their ConfigMaps are identical.
 */
final class SharedStrings extends StringDeserializer {
    private static final long serialVersionUID = 1;

    private SharedStrings() {}

    static KubernetesSerialization serialization() {
        ObjectMapper mapper = new ObjectMapper();
        mapper.registerModule(new SimpleModule("shared-strings").addDeserializer(String.class, new SharedStrings()));
        return new KubernetesSerialization(mapper, true);
    }

    @Override
    public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return intern(super.deserialize(parser, context));
    }

    @Override
    public String deserializeWithType(JsonParser parser, DeserializationContext context, TypeDeserializer type)
            throws IOException {
        return intern(super.deserializeWithType(parser, context, type));
    }

    private static String intern(String text) {
        return text == null ? null : text.intern();
    }
}
