/**
 * Reads service policies from Rollcall's {@code rules.yaml}, or from Istio {@code VirtualService} and
 * {@code DestinationRule} resources. Start with {@link io.rollcall.rules.RuleDocument}.
 *
 * <p>The reader classes are package-private, because moving them to a separate package would create a dependency cycle.
 * {@code RuleDocument} calls the readers, and the readers use {@code CallerIdentity} and {@code RuleProblem}.
 */
@NullMarked
package io.rollcall.rules;

import org.jspecify.annotations.NullMarked;
