/** The adapter for Gitea and Forgejo, whose APIs are identical in the parts used here. */
package dev.ensembled.forge.gitea;
