/** The adapter for GitLab, where pull requests are called merge requests. */
package dev.ensembled.forge.gitlab;
