package dev.ensembled.web.page;

/**
 * The logged-in user.
 *
 * @param formToken the CSRF token that each form submits
 */
public record Visitor(String name, String formToken) {}
