package dev.ensembled.cli.view;

import dev.ensembled.cli.text.Paint;
import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Summary;
import dev.ensembled.reconciler.report.ReportedFinding;
import java.util.function.UnaryOperator;

/** The color of a state: green if nothing is to be done, yellow while it waits or is at risk, red if a person must act. */
final class Colors {
    private Colors() {}

    static UnaryOperator<String> of(EnsembleResource ensemble, Paint paint) {
        return switch (Summary.of(ensemble).state()) {
            case SETTLED -> ReportedFinding.in(ensemble.status()).isEmpty() ? paint::green : paint::yellow;
            case STALLED -> paint::red;
            case HELD, WAITING -> paint::yellow;
            case STOPPED, ROLLING, PENDING -> UnaryOperator.identity();
        };
    }
}
