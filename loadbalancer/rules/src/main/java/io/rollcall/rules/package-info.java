/**
 * Reads service policies from Rollcall's {@code rules.yaml}, or from Istio {@code VirtualService} and
 * {@code DestinationRule} resources. Start with {@link io.rollcall.rules.RuleDocument}.
 *
 * <p>The readers are package-private classes here. {@code RuleDocument} calls them, and they use the public
 * {@code CallerIdentity} and {@code RuleProblem}, so a separate package would create a dependency cycle.
 */
@NullMarked
package io.rollcall.rules;

import org.jspecify.annotations.NullMarked;
