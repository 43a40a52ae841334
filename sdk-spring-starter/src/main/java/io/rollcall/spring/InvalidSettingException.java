package io.rollcall.spring;

/**
 * Thrown if an invalid or missing property prevents the application from starting. Spring Boot's failure report shows
 * the problem, where the property is set, and how to fix it.
 *
 * @since 0.1
 */
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String property;
    private final String nextStep;

    /**
     * Creates an exception for an invalid or missing property.
     *
     * @param property the name of the property
     * @param problem a description of what is wrong with the property
     * @param nextStep instructions for fixing the problem
     */
    public InvalidSettingException(String property, String problem, String nextStep) {
        super(property + ": " + problem);
        this.property = property;
        this.nextStep = nextStep;
    }

    /** Returns the name of the invalid or missing property. */
    public String property() {
        return property;
    }

    /** Returns instructions for fixing the problem. */
    public String nextStep() {
        return nextStep;
    }
}
