package dev.ensembled.local.process;

import dev.ensembled.reconciler.desired.SaslUsers;
import dev.ensembled.reconciler.desired.ServerTls;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of the configuration of servers that concerns TLS and the users of clients.
 *
 * @param settings keys of zoo.cfg
 * @param users the users as a JAAS file; empty if there are none
 * @param aspects digests of TLS and of the users, by the name of the aspect that the plan gives as the reason of a restart
 */
public record Security(SortedMap<String, String> settings, String users, SortedMap<String, String> aspects) {
    /** Without TLS and without users. */
    static final Security NONE = new Security(new TreeMap<>(), "", new TreeMap<>());

    /** The end of {@code DIR/stores/NAMESPACE/NAME/FILE}. */
    private static final Pattern STORE = Pattern.compile("/(stores(?:/[^/]+){3})$");

    public Security {
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        aspects = Collections.unmodifiableSortedMap(new TreeMap<>(aspects));
    }

    /**
     * Puts together the settings for TLS and the users of clients.
     *
     * @param tlsSettings the keys of zoo.cfg for TLS
     * @param passwords of the users, by name
     */
    public static Security of(
            ServerTls tls, Map<String, String> tlsSettings, SaslUsers users, Map<String, String> passwords) {
        SortedMap<String, String> settings = new TreeMap<>(tlsSettings);
        settings.putAll(users.settings());
        SortedMap<String, String> aspects = new TreeMap<>(tls.aspects());
        aspects.putAll(users.aspects());
        return new Security(settings, passwords.isEmpty() ? "" : jaas(passwords), aspects);
    }

    /**
     * The settings that name key stores and trust stores, with their paths in this state directory. The stored paths are those of
     * the place where the directory was when the configuration was applied; it may have been moved or copied since.
     */
    Map<String, String> storesIn(Path stateDirectory) {
        Map<String, String> stores = new TreeMap<>();
        settings.forEach((key, value) -> {
            Matcher store = STORE.matcher(value);
            if (key.endsWith("Store.location") && store.find()) {
                stores.put(key, stateDirectory.resolve(store.group(1)).toString());
            }
        });
        return stores;
    }

    /** Passwords are quoted, as {@code start.sh} does it in a cluster. */
    private static String jaas(Map<String, String> passwords) {
        StringBuilder text =
                new StringBuilder("Server {\n  org.apache.zookeeper.server.auth.DigestLoginModule required");
        new TreeMap<>(passwords).forEach((user, password) -> text.append("\n  user_")
                .append(user)
                .append("=\"")
                .append(SaslUsers.quoted(password))
                .append('"'));
        return text.append(";\n};\n").toString();
    }

    /** Does not show the passwords. */
    @Override
    public String toString() {
        return "Security" + aspects.keySet();
    }
}
