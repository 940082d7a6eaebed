package dev.ensembled.reconciler.observed;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The revisions of the pod template that matter for an ensemble.
 *
 * @param target the revision that a new instance gets; empty while the platform has not computed it for what was applied last
 * @param unreleased what the spec asks for instead; empty if that is the pod template already
 * @param fallback the last revision that passed the sanity test, if the pod template is another one and can return to it
 */
public record Revisions(Optional<Revision> target, Optional<Unreleased> unreleased, Optional<Revision> fallback) {
    /**
     * A pod template that is not written yet.
     *
     * @param revision has the id of an instance that was created from it, if there is one
     * @param objects the state of each object, compared with what it is after the release
     */
    public record Unreleased(Revision revision, List<ObjectState> objects) {
        public Unreleased {
            objects = List.copyOf(objects);
        }

        /** Returns the pod template with these aspects, under the name by which the platform knows it, if it does. */
        public static Unreleased of(Map<String, String> aspects, List<Member> members, List<ObjectState> objects) {
            String id = members.stream()
                    .flatMap(member -> member.instance().stream())
                    .filter(instance -> instance.aspects().equals(aspects))
                    .map(Instance::revision)
                    .findFirst()
                    .orElse("unreleased");
            return new Unreleased(new Revision(id, aspects), objects);
        }
    }

    /** The pod template is what the spec asks for. */
    public static Revisions released(Optional<Revision> target) {
        return new Revisions(target, Optional.empty(), Optional.empty());
    }

    /** The revision that the spec asks for; empty while it is not known. */
    public Optional<Revision> wanted() {
        return unreleased.map(Unreleased::revision).or(() -> target);
    }
}
