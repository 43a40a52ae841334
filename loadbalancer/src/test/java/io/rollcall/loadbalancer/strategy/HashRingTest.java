package io.rollcall.loadbalancer.strategy;

import static io.rollcall.loadbalancer.strategy.RingHashOptions.DEFAULT_MAX_POINTS;
import static io.rollcall.loadbalancer.strategy.RingHashOptions.DEFAULT_MIN_POINTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HashRingTest {
    private static HashRing ring(int members, double weight, int minPoints, int maxPoints) {
        double[] weights = new double[members];
        Arrays.fill(weights, weight);
        return HashRing.of(ids(members), weights, minPoints, maxPoints, null);
    }

    private static String[] ids(int members) {
        return IntStream.range(0, members).mapToObj(i -> "i" + i).toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 8, 20, 32, 33, 100, 1_000})
    void hasConfiguredNumberOfPoints(int members) {
        for (double weight : new double[] {1, 100, 10_000}) {
            assertThat(ring(members, weight, 1_024, 4_096).size()).isBetween(900, 4_300);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 17, 32})
    void keepsPointsPerMemberIndependentOfFleetSize(int members) {
        assertThat(ring(members, 100, 1_024, 4_096).size()).isEqualTo(members * HashRing.POINTS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 100, 300})
    void movesOnlyKeysOfDepartedMemberIfWeightsAreEqual(int weight) {
        for (int members = 2; members <= 8; members++) {
            HashRing fullRing = ring(members, weight, DEFAULT_MIN_POINTS, DEFAULT_MAX_POINTS);
            HashRing smallerRing = ring(members - 1, weight, DEFAULT_MIN_POINTS, DEFAULT_MAX_POINTS);
            int departedMember = members - 1;

            long movedKeys = new SplittableRandom(1)
                    .longs(2_000)
                    .filter(hash -> fullRing.ownerOf(hash) != departedMember)
                    .filter(hash -> fullRing.ownerOf(hash) != smallerRing.ownerOf(hash))
                    .count();

            assertThat(movedKeys).as("with %d members", members).isZero();
            assertThat(fullRing.size()).isGreaterThanOrEqualTo(members * HashRing.POINTS);
        }
    }

    @ParameterizedTest
    @CsvSource({"20, 50, 100", "100, 10, 20", "100, 10, 100", "4, 100, 10", "4, 100, 300"})
    void movesOnlyKeysOfDepartedMemberIfItsWeightDiffers(int members, int weight, int departedWeight) {
        List<ServiceInstance> fleet = IntStream.rangeClosed(0, members)
                .mapToObj(i -> Fleet.instance("i" + i)
                        .weight(i == 0 ? departedWeight : weight)
                        .build())
                .toList();
        LoadBalancer balancer = Balancers.of(Strategies.named("ring-hash"), fleet);
        List<String> oldOwners = Balancers.owners(balancer, 500);

        balancer.update(fleet.subList(1, fleet.size()));

        assertThat(oldOwners)
                .zipSatisfy(
                        Balancers.owners(balancer, 500),
                        (oldOwner, newOwner) -> assertThat(oldOwner).isIn("i0", newOwner));
    }

    @Seeds(30)
    void everyHashHasAnOwner(Seeds.Generator generator) {
        int members = generator.between(1, 3_000);
        HashRing ring = ring(members, generator.between(1, 10_000), 1, generator.between(1, 5_000));
        SplittableRandom random = new SplittableRandom(generator.seed());

        assertThat(ring.ownerOf(0)).isBetween(0, members - 1);
        assertThat(ring.ownerOf(-1)).as("past the last point").isEqualTo(ring.ownerOf(0));
        for (int i = 0; i < 1_000; i++) {
            assertThat(ring.ownerOf(random.nextLong())).isBetween(0, members - 1);
        }
    }

    @Seeds(30)
    void buildsSameRingIncrementallyAndFromScratch(Seeds.Generator generator) {
        int minPoints = generator.between(1, 2_000);
        HashRing ring = null;
        for (int change = 0; change < 5; change++) {
            String[] ids = IntStream.range(0, 100)
                    .filter(i -> generator.between(0, 9) > 0)
                    .mapToObj(i -> "i" + i)
                    .sorted()
                    .toArray(String[]::new);
            double[] weights = Arrays.stream(ids)
                    .mapToDouble(id -> generator.between(0, 9) > 0 ? 100 : 50)
                    .toArray();
            ring = HashRing.of(ids, weights, minPoints, 12_000, ring);
            HashRing freshRing = HashRing.of(ids, weights, minPoints, 12_000, null);

            assertThat(ring.size()).isEqualTo(freshRing.size());
            for (long i = 0; i < 1 << 12; i++) {
                assertThat(ring.ownerOf(i << 52)).isEqualTo(freshRing.ownerOf(i << 52));
            }
        }
    }

    @Seeds(20)
    void ownersChangeAtPointsOnly(Seeds.Generator generator) {
        HashRing ring = ring(generator.between(2, 50), 100, 64, 256);
        int[] owners = IntStream.range(0, 1 << 16)
                .map(i -> ring.ownerOf((long) i << 48))
                .toArray();
        long changes = IntStream.range(1, owners.length)
                .filter(i -> owners[i] != owners[i - 1])
                .count();

        assertThat(changes).isBetween(1L, (long) ring.size());
    }
}
