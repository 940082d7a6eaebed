/**
 * Reports to the Git provider: the plan of each open pull request as a comment and a status, and the progress of a
 * rollout as a status on the merged commit. A failing provider delays only these reports.
 */
package dev.ensembled.forge;
