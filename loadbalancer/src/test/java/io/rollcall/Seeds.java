package io.rollcall;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a property test once for each of {@link #value()} seeds. Each run gets its own random generator, so a failure
 * reports the seed that reproduces it.
 */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "{0}")
@ArgumentsSource(Seeds.Provider.class)
public @interface Seeds {

    /** The number of seeds. */
    int value() default 100;

    /** Provides one generator per seed. */
    final class Provider implements ArgumentsProvider {
        @Override
        public Stream<? extends Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context) {
            int cases =
                    context.getRequiredTestMethod().getAnnotation(Seeds.class).value();
            return Stream.iterate(1L, seed -> seed + 1).limit(cases).map(seed -> Arguments.of(new Generator(seed)));
        }
    }

    /** One test case, which generates random values from its seed. */
    final class Generator {
        private final long seed;
        private final SplittableRandom random;

        Generator(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
        }

        /** Returns the seed of this case. */
        public long seed() {
            return seed;
        }

        /** Returns a random number from {@code min} to {@code max}, both inclusive. */
        public int between(int min, int max) {
            return random.nextInt(min, max + 1);
        }

        /** Returns true or false with equal probability. */
        public boolean nextBoolean() {
            return random.nextBoolean();
        }

        @Override
        public String toString() {
            return "seed " + seed;
        }
    }
}
