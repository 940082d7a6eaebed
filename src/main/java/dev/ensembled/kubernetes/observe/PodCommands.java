package dev.ensembled.kubernetes.observe;

import dev.ensembled.reconciler.observed.Diagnosis;
import io.fabric8.kubernetes.api.model.Pod;

/** The commands that repair the server of a pod. */
record PodCommands(Pod pod) implements Diagnosis.Commands {

    /** The container only runs while it waits for a start permit. A new pod does so at once, without the back-off of this one. */
    @Override
    public String moveLogAside(String fileName) {
        String move = "sh -c 'cd ${ENSEMBLED_DATALOG:-/datalog} && mv version-2/" + fileName + " .'";
        return delete() + " && until " + exec(move) + "; do sleep 1; done";
    }

    @Override
    public String moveDataAsideAndRestart() {
        return exec("mv /data/version-2 /data/version-2.$(date +%s)") + " && " + delete();
    }

    private String exec(String command) {
        return kubectl("exec") + " -c " + PodPhase.SERVER + " -- " + command;
    }

    private String delete() {
        return kubectl("delete pod");
    }

    private String kubectl(String verb) {
        return "kubectl -n " + pod.getMetadata().getNamespace() + " " + verb + " "
                + pod.getMetadata().getName();
    }
}
