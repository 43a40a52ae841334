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

    /**
     * Creates an exception from a validation error of the SDK. The property name replaces the parameter name in the
     * message, which has the form {@code name: value (expected: rule)}.
     */
    InvalidSettingException(String property, IllegalArgumentException refusal) {
        this(property, refusal, "Correct " + property + ".");
    }

    /** Creates an exception from a validation error of the SDK, with custom instructions for fixing the problem. */
    InvalidSettingException(String property, IllegalArgumentException refusal, String nextStep) {
        this(property, withoutName(String.valueOf(refusal.getMessage())), nextStep);
        initCause(refusal);
    }

    private static String withoutName(String refusal) {
        int colon = refusal.indexOf(": ");
        return colon < 0 ? refusal : refusal.substring(colon + 2);
    }

    String property() {
        return property;
    }

    String nextStep() {
        return nextStep;
    }
}
