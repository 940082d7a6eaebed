package dev.ensembled.reconciler.spec.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.reconciler.spec.Specs;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "'', -Djute.maxbuffer=0x400000 in spec.jvm.options",
        "-Djute.maxbuffer=4194303, '-Djute.maxbuffer=0x400000 in spec.jvm.options, instead of the smaller value'",
        "-Djute.maxbuffer=4194304,",
        "-Djute.maxbuffer=8388608,"
    })
    void restoreNeedsAtLeastTheBufferOfTheBackup(String option, String missing) {
        EnsembleSpec spec = Specs.read(Specs.with("jvm: {options: [" + option + "]}"))
                .ensembles()
                .get(0)
                .resource()
                .getSpec();

        assertThat(DataSettings.missing(Map.of("jute.maxbuffer", "0x400000"), spec)
                        .orElse(null))
                .isEqualTo(missing);
    }
}
