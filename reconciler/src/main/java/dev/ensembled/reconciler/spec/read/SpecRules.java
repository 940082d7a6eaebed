package dev.ensembled.reconciler.spec.read;

import dev.ensembled.reconciler.spec.validation.AdoptRule;
import dev.ensembled.reconciler.spec.validation.BackupRule;
import dev.ensembled.reconciler.spec.validation.ChrootRule;
import dev.ensembled.reconciler.spec.validation.EmptyFieldRule;
import dev.ensembled.reconciler.spec.validation.ImageRule;
import dev.ensembled.reconciler.spec.validation.MembershipRule;
import dev.ensembled.reconciler.spec.validation.MetricsRule;
import dev.ensembled.reconciler.spec.validation.NetworkPolicyRule;
import dev.ensembled.reconciler.spec.validation.Policy;
import dev.ensembled.reconciler.spec.validation.RolloutRule;
import dev.ensembled.reconciler.spec.validation.SelectorRule;
import dev.ensembled.reconciler.spec.validation.ServiceRule;
import dev.ensembled.reconciler.spec.validation.SpecRule;
import dev.ensembled.reconciler.spec.validation.StorageRule;
import dev.ensembled.reconciler.spec.validation.TlsRule;
import dev.ensembled.reconciler.spec.validation.VersionRule;
import dev.ensembled.reconciler.spec.validation.WindowRule;
import dev.ensembled.reconciler.spec.validation.pod.ContainersRule;
import dev.ensembled.reconciler.spec.validation.pod.CredentialsRule;
import dev.ensembled.reconciler.spec.validation.pod.NodeLabelRule;
import dev.ensembled.reconciler.spec.validation.pod.PodSecurityRule;
import dev.ensembled.reconciler.spec.validation.pod.PodTemplateRule;
import dev.ensembled.reconciler.spec.validation.pod.ResourcesRule;
import dev.ensembled.reconciler.spec.validation.pod.UnsetRule;
import dev.ensembled.reconciler.spec.validation.server.IneffectiveKeyRule;
import dev.ensembled.reconciler.spec.validation.server.JavaOptionsRule;
import dev.ensembled.reconciler.spec.validation.server.JvmRule;
import dev.ensembled.reconciler.spec.validation.server.RequiredLoginRule;
import dev.ensembled.reconciler.spec.validation.server.SystemPropertyRule;
import dev.ensembled.reconciler.spec.validation.server.VoteCountingRule;
import dev.ensembled.reconciler.spec.validation.server.ZooCfgRule;
import java.util.List;

/** The list of all rules that the schema cannot express. */
final class SpecRules {
    private SpecRules() {}

    static List<SpecRule> createAll(Policy policy) {
        return List.of(
                new VersionRule(),
                new ImageRule(),
                new EmptyFieldRule(),
                new NetworkPolicyRule(),
                new ServiceRule(policy.exposure()),
                new ChrootRule(),
                new SelectorRule(),
                new MembershipRule(),
                new ZooCfgRule(),
                new IneffectiveKeyRule(),
                new VoteCountingRule(),
                new MetricsRule(),
                new TlsRule(),
                new RequiredLoginRule(),
                new JvmRule(policy.jvmOptions()),
                new JavaOptionsRule(policy.jvmOptions()),
                new SystemPropertyRule(),
                new StorageRule(),
                new AdoptRule(),
                new RolloutRule(),
                new WindowRule(),
                new BackupRule(),
                new PodTemplateRule(),
                new NodeLabelRule(),
                new UnsetRule(policy.podSecurity()),
                new ContainersRule(policy.podSecurity()),
                new ResourcesRule(),
                new CredentialsRule(policy),
                new PodSecurityRule(policy.podSecurity()));
    }
}
