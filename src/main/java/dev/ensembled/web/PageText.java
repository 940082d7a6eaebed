package dev.ensembled.web;

import dev.ensembled.client.Age;
import io.quarkus.qute.TemplateExtension;
import java.time.Instant;
import java.util.Optional;

/** Formatting helpers for the templates. */
@TemplateExtension
public final class PageText {
    private PageText() {}

    /** Formats the time elapsed since an RFC 3339 timestamp, the same way as page.js. */
    public static String age(String since, Instant now) {
        return Age.of(Optional.of(Instant.parse(since)), now);
    }
}
