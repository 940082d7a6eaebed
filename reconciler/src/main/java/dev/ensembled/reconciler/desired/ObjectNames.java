package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.desired.ServerConfig.Endpoint;
import dev.ensembled.reconciler.spec.model.AdoptSpec;
import dev.ensembled.reconciler.spec.model.AdoptSpec.Directory;
import dev.ensembled.reconciler.spec.model.AdoptSpec.Ports;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names and labels of the Kubernetes objects of one ensemble: those that the Kubernetes ZooKeeper tutorial uses, or those that an adopted
 * ensemble already had.
 *
 * @param adopted how the former owner laid out the ensemble; empty if ensembled created it
 * @param inherited the labels that all objects except the pods have from the resource of the ensemble
 */
public record ObjectNames(EnsembleId id, Optional<AdoptSpec> adopted, SortedMap<String, String> inherited) {
    /**
     * The manager of the objects; every object carries this label, so that one informer sees all objects of ensembled.
     */
    public static final String MANAGED_BY_LABEL = "app.kubernetes.io/managed-by";

    public static final String MANAGED_BY = "ensembled";

    /**
     * The manager of the objects of an adopted ensemble. With {@link #MANAGED_BY}, a new ensemble that has the name of the former Helm release
     * would select these pods too.
     */
    public static final String MANAGED_BY_ADOPTION = "ensembled-adoption";

    /** The name of the ensemble that an object belongs to. */
    public static final String INSTANCE_LABEL = "app.kubernetes.io/instance";

    /**
     * The name of the adopted ensemble that an object belongs to: its former owner may have given {@link #INSTANCE_LABEL} another value, by
     * which the StatefulSet selects the pods.
     */
    public static final String ADOPTED_LABEL = "ensembled.dev/ensemble";

    /** The name of the ensemble whose data a pod copies or replaces. No other pod has this label. */
    public static final String DATA_LABEL = "ensembled.dev/data-of";

    private static final String NAME_LABEL = "app.kubernetes.io/name";
    private static final String COMPONENT_LABEL = "app.kubernetes.io/component";

    /** The names of what does not depend on the spec, such as the history and the super user's Secret. */
    public ObjectNames(EnsembleId id) {
        this(id, Optional.empty());
    }

    /** The names without the labels of the resource. */
    public ObjectNames(EnsembleId id, Optional<AdoptSpec> adopted) {
        this(id, adopted, new TreeMap<>());
    }

    public static ObjectNames of(Desired desired) {
        return new ObjectNames(
                desired.id(), Optional.ofNullable(desired.spec().adopt()), InheritedLabels.of(desired.labels()));
    }

    public String statefulSet() {
        return id.name();
    }

    public String clientService() {
        return adopted.map(AdoptSpec::clientService).orElse(id.name());
    }

    public String headlessService() {
        return adopted.map(AdoptSpec::headlessService).orElse(id.name() + "-headless");
    }

    public String budget() {
        return adopted.map(AdoptSpec::budget).orElse(id.name() + "-budget");
    }

    /** The NetworkPolicy, which an adopted ensemble gets in addition to those of its former owner: policies add up. */
    public String networkPolicy() {
        return id.name() + "-network";
    }

    /** The claim template of the snapshots. */
    public String dataClaim() {
        return adopted.map(AdoptSpec::data).map(Directory::claimTemplate).orElse(PodVolumes.DATA);
    }

    /** The claim template of the transaction log, if it has its own volume. */
    public String logClaim() {
        return adopted.map(AdoptSpec::log).map(Directory::claimTemplate).orElse(PodVolumes.LOG);
    }

    /** The name is content-addressed: another content has another name. */
    public String configMap(String digest) {
        return configMapPrefix() + digest;
    }

    /** Returns the prefix of the names of all ConfigMaps of this ensemble. */
    public String configMapPrefix() {
        return id.name() + "-config-";
    }

    /** The ConfigMap with the sizes of the volumes. */
    public String volumeSizes() {
        return configMapPrefix() + "sizes";
    }

    /** The ConfigMap with a copy of the released pod template. It has the prefix of those that are deleted when nothing needs them. */
    public String releasedTemplate() {
        return configMapPrefix() + "released";
    }

    /** The ConfigMap with the rollout history. No digest of a content is "history", so it is none of those above. */
    public String history() {
        return id.name() + "-history";
    }

    /** The ConfigMap with the connection strings. */
    public String connection() {
        return id.name() + "-connection";
    }

    /** The pod of a member. Its ordinal is one less than the id, as the Kubernetes ZooKeeper tutorial numbers servers. */
    public String pod(int member) {
        return statefulSet() + "-" + (member - firstId());
    }

    private int firstId() {
        return adopted.map(AdoptSpec::firstId).orElse(1);
    }

    /** The ports of the servers. */
    public Ports ports() {
        return adopted.map(AdoptSpec::ports).orElse(Ports.USUAL);
    }

    /**
     * Returns the host at which peers find a server. It does not contain the cluster domain, which is not known here:
     * the resolver's search list supplies it. It contains the namespace, because the membership is also read from
     * outside of the namespace.
     */
    public String host(int member) {
        return pod(member) + "." + headlessService() + "." + id.namespace() + ".svc";
    }

    /** The Secret with the super user's password. */
    public String superSecret() {
        return id.name() + "-super";
    }

    /** The Secret with the users of clients, which a person writes. */
    public String users() {
        return id.name() + "-users";
    }

    /**
     * The Secret with a certificate of the servers. Its name is fixed, since a person who may push could otherwise name any Secret and
     * read it in a pod.
     */
    public String certificate(CertificateUse use) {
        return id.name() + "-" + use + "-tls";
    }

    /** The Secret that the pods mount for a certificate. */
    public String stores(CertificateUse use) {
        return id.name() + "-" + use + "-stores";
    }

    /**
     * Returns where peers find the server of a member, and where it listens. It accepts clients on all addresses,
     * because a pod does not have the address to which its name resolved before the restart.
     */
    public Endpoint endpoint(int member) {
        return new Endpoint(host(member), ports().quorum(), ports().election(), "0.0.0.0", ports().client());
    }

    /** Returns the member that a pod of this ensemble runs; empty for any other name. */
    public OptionalInt member(String podName) {
        String prefix = statefulSet() + "-";
        if (!podName.startsWith(prefix)) {
            return OptionalInt.empty();
        }
        String rest = podName.substring(prefix.length());
        return rest.matches("0|[1-9][0-9]{0,5}")
                ? OptionalInt.of(Integer.parseInt(rest) + firstId())
                : OptionalInt.empty();
    }

    /**
     * The member that a claim belongs to.
     *
     * @param template what the volume is for: {@code data} or {@code datalog}, whatever the claim template is called
     */
    public record Claim(String template, int member) {
        public boolean isOfLog() {
            return template.equals(PodVolumes.LOG);
        }
    }

    /** Parses the name of a claim, which the StatefulSet controller composes; empty for any other name. */
    public Optional<Claim> claim(String name) {
        return claim(name, dataClaim(), PodVolumes.DATA).or(() -> claim(name, logClaim(), PodVolumes.LOG));
    }

    private Optional<Claim> claim(String name, String template, String purpose) {
        OptionalInt member =
                name.startsWith(template + "-") ? member(name.substring(template.length() + 1)) : OptionalInt.empty();
        return member.isPresent() ? Optional.of(new Claim(purpose, member.getAsInt())) : Optional.empty();
    }

    /** Returns the labels of an object: those of the resource, and the standard ones, of which the component names its purpose. */
    public SortedMap<String, String> labels(String component) {
        SortedMap<String, String> labels = new TreeMap<>(inherited);
        labels.putAll(standardLabels(component));
        return labels;
    }

    private SortedMap<String, String> standardLabels(String component) {
        SortedMap<String, String> labels = new TreeMap<>(selector());
        labels.put(NAME_LABEL, "zookeeper");
        labels.put(COMPONENT_LABEL, component);
        return labels;
    }

    /** Returns the labels with which claims are made. */
    public SortedMap<String, String> claimLabels() {
        SortedMap<String, String> labels = new TreeMap<>(inherited);
        labels.putAll(selector());
        return labels;
    }

    /** Returns the labels of the objects that belong to the ensemble; managed-by distinguishes a Helm release of the same name. */
    public SortedMap<String, String> selector() {
        return new TreeMap<>(
                adopted.isPresent()
                        ? Map.of(ADOPTED_LABEL, id.name(), MANAGED_BY_LABEL, MANAGED_BY_ADOPTION)
                        : Map.of(INSTANCE_LABEL, id.name(), MANAGED_BY_LABEL, MANAGED_BY));
    }

    /**
     * Returns the labels by which the StatefulSet, the Services and the budget select the pods. A selector can never change, so it contains no
     * more than necessary.
     */
    public SortedMap<String, String> podSelector() {
        return adopted.<SortedMap<String, String>>map(layout -> new TreeMap<>(layout.selector()))
                .orElseGet(this::selector);
    }

    /** Whether an object has the labels of those that belong to the ensemble. */
    public boolean isOurs(HasMetadata object) {
        Map<String, String> labels = object.getMetadata().getLabels();
        return labels != null && labels.entrySet().containsAll(selector().entrySet());
    }

    /** Whether an object is one of those that have a fixed name. */
    public boolean isNamed(HasMetadata object) {
        String name = object.getMetadata().getName();
        return switch (object.getKind()) {
            case "StatefulSet" -> name.equals(statefulSet());
            case "Service" -> name.equals(clientService()) || name.equals(headlessService());
            case "PodDisruptionBudget" -> name.equals(budget());
            case "NetworkPolicy" -> name.equals(networkPolicy());
            default -> false;
        };
    }

    /** Returns the labels of the pods. Those of the resource are not among them, since another label would restart all servers. */
    SortedMap<String, String> podLabels() {
        SortedMap<String, String> labels = standardLabels("server");
        labels.putAll(podSelector());
        return labels;
    }
}
