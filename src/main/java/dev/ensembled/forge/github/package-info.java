/** The adapter for GitHub and GitHub Enterprise Server, using either a user's token or a GitHub App. */
package dev.ensembled.forge.github;
